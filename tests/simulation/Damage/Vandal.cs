using System.Globalization;
using System.Text;
using Compat.Simulation.Mishaps;
using Compat.Simulation.Nodes;
using Compat.Simulation.Time;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Simulation.Damage;

/// <summary>Damages the files of one broker.</summary>
internal sealed class Vandal(SimulatedBroker broker, Random random, Story story)
{
    private const string Metadata = "/__cluster_metadata-0/";
    private const int MagicPosition = 16;

    // No checksum covers the offset and the leader epoch, and the broker does not promise to notice their change.
    private static readonly int[] HeaderPositions = [8, 9, 10, 11, 11, MagicPosition, MagicPosition];

    private readonly BrokerFiles _files = new(broker);
    private List<(string Path, byte[] Content)> _copy = [];

    /// <summary>The offsets of the batch in which a bit has flipped.</summary>
    public long[] CorruptOffsets { get; private set; } = [];

    /// <summary>The first offset of the broker's metadata log.</summary>
    public long MetadataStart => OffsetOf(_files.Find(Metadata).First(path => path.EndsWith(".log", StringComparison.Ordinal)));

    /// <summary>The offset after the broker's metadata log.</summary>
    public long MetadataEnd => _files.Segments(Metadata) is [.., var last] ? BatchesOf(last)[^1].Batch.NextOffset : OffsetOf(LatestSnapshot());

    /// <summary>Whether a running broker meets the damage through its files. It keeps the others in memory, or never reads them again.</summary>
    public static bool AffectsRunning(Harm harm) =>
        harm is Harm.ZeroedSegment or Harm.BrokenHeader or Harm.WrongChecksum or Harm.CutSegment or Harm.MissingTransactionIndex;

    /// <summary>Whether the next start notices the damage without reading every record.</summary>
    public static bool IsFoundAtStart(Harm harm) => harm is not (Harm.RunningCopy or Harm.BrokenHeader or Harm.WrongChecksum);

    /// <summary>Makes the backup that a later damage puts back.</summary>
    public void Copy() => _copy = [.. _files.Find("/").Select(path => (path, _files.Read(path)))];

    public void Do(Harm harm, TopicPartition partition)
    {
        story.Tell("nemesis", $"{harm} on {broker.Id}, where it has {partition}");
        string folder = $"/{partition}/";
        switch (harm)
        {
            case Harm.EmptyDisk:
                broker.ReplaceDisks(areBoth: true);
                break;
            case Harm.StoppedCopy or Harm.RunningCopy:
                PutBack();
                break;
            case Harm.MissingFolder:
                broker.Disk.DeleteDirectory($"{SimulatedBroker.FirstDisk}/{partition}");
                break;
            case Harm.ForeignTopicId:
                _files.Write(Pick($"{folder}partition.metadata"), Encoding.UTF8.GetBytes($"version: 0\ntopic_id: {Uuid.Create(random)}\n"));
                break;
            case Harm.MissingMetadata:
                broker.Disk.DeleteDirectory(SimulatedBroker.FirstDisk + Metadata.TrimEnd('/'));
                break;
            case Harm.MetadataSegment when _files.Segments(Metadata).Count > 0:
                Spoil(PickSegment(Metadata));
                break;

            // A node that has just fetched a snapshot has all its metadata there.
            case Harm.MetadataSegment or Harm.MetadataSnapshot:
                Spoil(LatestSnapshot());
                break;
            case Harm.UnfetchedMetadata when _files.Segments(Metadata).Count > 0:
                FlipBit(_files.Segments(Metadata)[^1], random.Next(2) == 0 ? Harm.WrongChecksum : Harm.BrokenHeader, among: ^1..);
                break;
            case Harm.UnfetchedMetadata or Harm.UnfetchedSnapshot:
                FlipBit(LatestSnapshot(), Harm.WrongChecksum);
                break;
            case Harm.StartOffset:
                ChangeStartOffset(partition);
                break;
            case Harm.MissingTransactionIndex:
                broker.DeleteFiles(path => path.Contains(folder, StringComparison.Ordinal) && path.EndsWith(".txnindex", StringComparison.Ordinal));
                break;
            case Harm.QuorumState:
                Zero(Pick($"{Metadata}quorum-state"));
                break;
            case Harm.MetaProperties:
                Zero(Pick("/meta.properties"));
                break;
            default:
                DamageSegment(harm, folder);
                break;
        }
    }

    private static long OffsetOf(string path) => long.Parse(Path.GetFileName(path).Split('-', '.')[0], CultureInfo.InvariantCulture);

    private static string? FirstKeyOf(RecordBatch batch)
    {
        foreach (Record record in batch.Records())
        {
            return record.Key.IsEmpty || batch.IsControl ? null : Convert.ToHexString(record.Key);
        }

        return null;
    }

    private void DamageSegment(Harm harm, string folder)
    {
        // After a kill, nothing tells of a first or last segment that has gone with all its files.
        List<string> segments = _files.Segments(folder);
        string path = harm == Harm.MissingSegment ? segments[1 + random.Next(segments.Count - 2)] : PickSegment(folder);
        story.Tell("nemesis", $"it is {path}");
        byte[] content = _files.Read(path);
        switch (harm)
        {
            case Harm.MissingRecords:
                broker.Disk.DeleteFile(path);
                break;
            case Harm.MissingSegment:
                broker.DeleteFiles(file => file.StartsWith(path[..^"log".Length], StringComparison.Ordinal));
                break;
            case Harm.CutSegment:
                _files.Write(path, content[..ChooseCut(path, content.Length)]);
                break;
            case Harm.ZeroedSegment:
                Zero(path);
                break;
            default:
                FlipBit(path, harm);
                break;
        }
    }

    // In a compacted log, only a later timestamp in the index tells a cut between two batches from a gap.
    private int ChooseCut(string path, int length)
    {
        int cut = random.Next(length);
        ILookup<bool, long> timestamps = BatchesOf(path).ToLookup(each => each.Position < cut, each => each.Batch.MaxTimestamp);
        bool isBetweenBatches = BatchesOf(path).Any(each => each.Position == cut);
        return isBetweenBatches && timestamps[true].Any(kept => kept >= timestamps[false].Max()) ? cut + 1 : cut;
    }

    private void FlipBit(string path, Harm harm, Range? among = null)
    {
        (int Position, RecordBatch Batch)[] batches = BatchesOf(path)[among ?? Range.All];

        // Most records of a coordinator are replaced by later ones, so their loss would change no answer.
        if (random.Next(4) > 0)
        {
            batches = [.. batches.GroupBy(each => FirstKeyOf(each.Batch) ?? $"{each.Position}").Select(sameKey => sameKey.Last())];
        }

        (int start, RecordBatch batch) = batches[random.Next(batches.Length)];
        int position = harm == Harm.BrokenHeader ? HeaderPositions[random.Next(HeaderPositions.Length)] : random.Next(MagicPosition + 1, batch.SizeInBytes);
        int bit = random.Next(8);
        story.Tell("nemesis", $"flips bit {bit} of byte {position} in the batch at offset {batch.BaseOffset} of {path}");
        CorruptOffsets = [.. Enumerable.Sequence(batch.BaseOffset, batch.LastOffset, 1)];
        byte[] content = _files.Read(path);
        content[start + position] ^= (byte)(1 << bit);
        _files.Write(path, content);
    }

    private (int Position, RecordBatch Batch)[] BatchesOf(string path)
    {
        List<(int, RecordBatch)> batches = [];
        int position = 0;
        foreach (RecordBatch batch in new RecordBatches(_files.Read(path)))
        {
            batches.Add((position, batch));
            position += batch.SizeInBytes;
        }

        return [.. batches];
    }

    private void ChangeStartOffset(TopicPartition partition)
    {
        const int Digits = 10;
        string path = Pick("/log-start-offset-checkpoint");
        byte[] content = _files.Read(path);
        byte[] key = Encoding.UTF8.GetBytes($"\n{partition.Topic} {partition.Partition} ");
        int entry = content.AsSpan().IndexOf(key);
        if (entry < 0)
        {
            throw new SimulationException($"{path} has no entry for {partition}");
        }

        ref byte digit = ref content[entry + key.Length];
        digit = (byte)('0' + ((digit - '0' + random.Next(1, Digits)) % Digits));
        story.Tell("nemesis", $"the start offset becomes {(char)digit}");
        _files.Write(path, content);
    }

    private string LatestSnapshot() => _files.Find(Metadata).Last(path => path.EndsWith(".checkpoint", StringComparison.Ordinal));

    private void PutBack()
    {
        broker.ReplaceDisks(areBoth: true);
        foreach ((string path, byte[] content) in _copy)
        {
            broker.Disk.CreateDirectory(Path.GetDirectoryName(path)!);
            _files.Write(path, content);
        }
    }

    private void Spoil(string path)
    {
        switch (random.Next(3))
        {
            case 0:
                Zero(path);
                break;
            case 1:
                broker.Disk.DeleteFile(path);
                break;
            default:
                _files.Damage(path, RecordBatch.HeaderSize);
                break;
        }
    }

    private void Zero(string path) => _files.Write(path, new byte[_files.Read(path).Length]);

    private string Pick(string text) => _files.Find(text)[0];

    private string PickSegment(string folder)
    {
        List<string> segments = _files.Segments(folder);
        return segments[random.Next(segments.Count)];
    }
}
