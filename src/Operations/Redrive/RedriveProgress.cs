using System.Globalization;
using System.Text;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Operations.Redrive;

/// <summary>
/// Tracks which dead letters of a topic were sent back: one bit each, in pieces that are records of a compacted topic. A group offset
/// cannot store this, because any subset may be selected, and brokers expire the offsets of a group that is idle for a week.
/// </summary>
public sealed class RedriveProgress(string topic, Uuid topicId, IReadOnlyDictionary<int, long> starts)
{
    /// <summary>The topic that stores the progress of all dead-letter topics of a cluster.</summary>
    public const string TopicName = "__redriven_dead_letters";

    /// <summary>The number of dead letters per piece. It is part of the stored format.</summary>
    private const int PieceLength = 8192;

    private const byte Version = 0;

    private readonly Dictionary<PieceKey, byte[]> _pieces = [];
    private readonly HashSet<string> _obsolete = [];

    /// <summary>The only partition of <see cref="TopicName"/>.</summary>
    public static TopicPartition Partition => new(TopicName, 0);

    /// <summary>Applies the records of <see cref="Partition"/> up to an offset.</summary>
    public async Task LoadAsync(RecordSource reader, long end)
    {
        await foreach (StoredRecord record in reader.ReadAsync(Partition, 0, end))
        {
            Apply(record);
        }
    }

    /// <summary>Applies a record of the progress topic.</summary>
    public void Apply(StoredRecord record)
    {
        string key = Encoding.UTF8.GetString(record.Key ?? []);
        if (key.Split('/') is not [var name, var id, var partition, var piece] || name != topic
            || !int.TryParse(partition, NumberStyles.None, CultureInfo.InvariantCulture, out int index)
            || !long.TryParse(piece, NumberStyles.None, CultureInfo.InvariantCulture, out long number))
        {
            return;
        }

        // The piece belongs to an earlier topic of this name, or to dead letters that retention has deleted.
        bool isObsolete = id != topicId.ToString() || (number + 1) * PieceLength <= starts.GetValueOrDefault(index);
        if (record.Value is [not Version, ..])
        {
            throw new RedriveException($"{TopicName} was written by a newer version of this program");
        }

        if (record.Value is not [_, .. var bits])
        {
            _pieces.Remove(new PieceKey(index, number));
            _obsolete.Remove(key);
        }
        else if (isObsolete)
        {
            _obsolete.Add(key);
        }
        else
        {
            _pieces[new PieceKey(index, number)] = bits;
        }
    }

    /// <summary>Whether a dead letter was sent back.</summary>
    public bool Contains(int partition, long offset) =>
        _pieces.TryGetValue(new PieceKey(partition, offset / PieceLength), out byte[]? bits) && (bits[Byte(offset)] & Bit(offset)) != 0;

    /// <summary>The records that mark more dead letters as sent. They take effect once they are committed and applied.</summary>
    public List<StoredRecord> With(IEnumerable<DeadLetter> letters)
    {
        List<StoredRecord> records = [.. _obsolete.Select(key => RecordOf(key, null))];
        foreach (IGrouping<PieceKey, DeadLetter> piece in letters.GroupBy(letter => new PieceKey(letter.Partition, letter.Offset / PieceLength)))
        {
            byte[] value = [Version, .. _pieces.GetValueOrDefault(piece.Key) ?? new byte[PieceLength / 8]];
            foreach (DeadLetter letter in piece)
            {
                value[1 + Byte(letter.Offset)] |= Bit(letter.Offset);
            }

            string key = string.Create(CultureInfo.InvariantCulture, $"{topic}/{topicId}/{piece.Key.Partition}/{piece.Key.Piece}");
            records.Add(RecordOf(key, value));
        }

        return records;
    }

    // The broker sets the timestamp.
    private static StoredRecord RecordOf(string key, byte[]? value) => new(0, RecordBatch.NoTimestamp, Encoding.UTF8.GetBytes(key), value, []);

    private static int Byte(long offset) => (int)(offset % PieceLength / 8);

    private static byte Bit(long offset) => (byte)(1 << (int)(offset % 8));

    private sealed record PieceKey(int Partition, long Piece);
}
