using System.Globalization;
using System.Text;
using Compat.Operations.States;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Operations.Redrive;

/// <summary>
/// Tracks which dead letters of a topic were sent back, in pieces that are records of a compacted topic. A group offset
/// cannot store this, because any subset may be selected, and brokers expire the offsets of a group that is idle for a week.
/// </summary>
public sealed class RedriveProgress(string topic, Uuid topicId, IReadOnlyDictionary<int, long> starts)
{
    /// <summary>The topic that stores the progress of all dead-letter topics of a cluster.</summary>
    public const string TopicName = ProgressTopic.Name;

    private readonly string _id = topicId.ToString();

    // The inner key is a topic id. A topic gets a new id with each load of a state, and the pieces of its former ids stay valid.
    private readonly Dictionary<PieceKey, Dictionary<string, ProgressPiece>> _pieces = [];
    private readonly HashSet<string> _obsolete = [];

    /// <summary>The only partition of <see cref="TopicName"/>.</summary>
    public static TopicPartition Partition => ProgressTopic.Partition;

    /// <summary>Whether a topic takes dead letters, so that a copy of it needs the progress.</summary>
    public static bool IsNeededBy(SavedTopic saved) => ProgressTopic.IsNeededBy(saved);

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

        if (record.Value is [not ProgressPiece.Version, ..])
        {
            throw new RedriveException($"{TopicName} was written by a newer version of this program");
        }

        var place = new PieceKey(index, number);
        _pieces.GetValueOrDefault(place)?.Remove(id);
        _obsolete.Remove(key);
        if (record.Value is not { Length: > 0 } value)
        {
            return;
        }

        bool isOfDeletedTopic = id != _id && record.IsFromLocalTransaction;
        bool isExpired = (number + 1) * ProgressPiece.Length <= starts.GetValueOrDefault(index);
        if (isOfDeletedTopic || isExpired)
        {
            _obsolete.Add(key);
            return;
        }

        if (value.Length < ProgressPiece.MinBytes)
        {
            throw new RedriveException($"the record at offset {record.Offset} of {TopicName} is damaged");
        }

        _pieces.TryAdd(place, []);
        _pieces[place][id] = new ProgressPiece(value, record.Timestamp);
    }

    /// <summary>Whether a dead letter was sent back.</summary>
    public bool Contains(DeadLetter letter) =>
        _pieces.GetValueOrDefault(KeyOf(letter)) is { } byId && byId.Any(each => each.Value.Contains(letter, each.Key == _id));

    /// <summary>The records that mark more dead letters as sent. They take effect once they are committed and applied.</summary>
    public List<StoredRecord> With(IEnumerable<DeadLetter> letters)
    {
        List<StoredRecord> records = [.. _obsolete.Select(key => RecordOf(key, null))];
        foreach (IGrouping<PieceKey, DeadLetter> piece in letters.GroupBy(KeyOf))
        {
            ProgressPiece current = _pieces.GetValueOrDefault(piece.Key)?.GetValueOrDefault(_id) ?? ProgressPiece.Empty;
            string key = string.Create(CultureInfo.InvariantCulture, $"{topic}/{_id}/{piece.Key.Partition}/{piece.Key.Piece}");
            records.Add(RecordOf(key, current.With([.. piece])));
        }

        return records;
    }

    /// <summary>Whether a record of the progress topic is about a dead-letter topic.</summary>
    internal static bool IsAbout(string topic, StoredRecord record) => record.Key.AsSpan().StartsWith(Encoding.UTF8.GetBytes($"{topic}/"));

    // The broker sets the timestamp.
    private static StoredRecord RecordOf(string key, byte[]? value) => new(0, RecordBatch.NoTimestamp, Encoding.UTF8.GetBytes(key), value, []);

    private static PieceKey KeyOf(DeadLetter letter) => new(letter.Partition, letter.Offset / ProgressPiece.Length);

    private sealed record PieceKey(int Partition, long Piece);
}
