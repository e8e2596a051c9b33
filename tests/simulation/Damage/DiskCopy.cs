using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Simulation.Nodes;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Simulation.Damage;

/// <summary>The files of a node at one moment. It reads Kafka's formats itself, so that no check depends on what the broker thinks of its logs.</summary>
internal sealed class DiskCopy
{
    public const string SegmentSuffix = ".log";

    private const string Root = SimulatedBroker.FirstDisk;

    private readonly SortedDictionary<string, byte[]> _files = new(StringComparer.Ordinal);

    /// <summary>An empty disk.</summary>
    public DiskCopy()
    {
    }

    public DiskCopy(SimulatedDisk disk) => Add(disk, Root);

    public static TopicPartition Metadata { get; } = new(TopicName.ClusterMetadata, 0);

    /// <summary>The paths of all files, in order.</summary>
    public IEnumerable<string> Paths => _files.Keys;

    public bool IsCleanlyStopped => _files.ContainsKey($"{Root}/.kafka_cleanshutdown");

    public byte[] this[string path] => _files[path];

    public static string FolderOf(TopicPartition partition) => $"{Root}/{partition}";

    /// <summary>The partition that has a file or folder; null for the directory's own files, and for a folder with a suffix such as -delete.</summary>
    public static TopicPartition? PartitionOf(string path)
    {
        string folder = path[Root.Length..].TrimStart('/').Split('/')[0];
        int dash = folder.LastIndexOf('-');
        return dash > 0 && int.TryParse(folder.AsSpan(dash + 1), CultureInfo.InvariantCulture, out int index) ? new TopicPartition(folder[..dash], index) : null;
    }

    public static bool IsSegment(string path) => path.EndsWith(SegmentSuffix, StringComparison.Ordinal);

    /// <summary>The offset in the name of a segment or snapshot.</summary>
    public static long OffsetOf(string path) => long.Parse(Path.GetFileName(path).Split('-', '.')[0], CultureInfo.InvariantCulture);

    public IEnumerable<string> FilesIn(string folder) => Paths.Where(path => path.StartsWith($"{folder}/", StringComparison.Ordinal));

    public IEnumerable<string> SegmentsOf(TopicPartition partition) => FilesIn(FolderOf(partition)).Where(IsSegment);

    /// <summary>The batches of a log in the order of its files. It skips all bytes that are no batch.</summary>
    public List<PlacedBatch> BatchesOf(TopicPartition partition) => [.. SegmentsOf(partition).SelectMany(BatchesIn)];

    /// <summary>The offset after a log.</summary>
    public long EndOf(TopicPartition partition) =>
        BatchesOf(partition).Select(placed => placed.Batch.NextOffset).Concat(SegmentsOf(partition).Select(OffsetOf)).DefaultIfEmpty().Max();

    /// <summary>The offset below which the checkpoint shows a log as flushed.</summary>
    public long RecoveryPointOf(TopicPartition partition)
    {
        string key = $"{partition.Topic} {partition.Partition} ";
        string text = Encoding.UTF8.GetString(_files.GetValueOrDefault($"{Root}/recovery-point-offset-checkpoint", []));
        string? entry = Array.Find(text.Split('\n'), line => line.StartsWith(key, StringComparison.Ordinal));
        return entry is null ? 0 : long.Parse(entry.AsSpan(key.Length), CultureInfo.InvariantCulture);
    }

    /// <summary>Whether this disk has the same bytes in the same place.</summary>
    public bool Has(PlacedBatch placed) => _files.TryGetValue(placed.Path, out byte[]? content)
        && content.Length > placed.Position && content.AsSpan(placed.Position).StartsWith(placed.Batch.Memory.Span);

    /// <summary>Replaces a folder of a disk with its copy.</summary>
    public void PutBack(SimulatedDisk disk, string folder)
    {
        disk.DeleteDirectory(folder);
        foreach (string path in FilesIn(folder))
        {
            disk.CreateDirectory(Path.GetDirectoryName(path)!);
            disk.WriteAllBytes(path, _files[path], flush: true);
        }
    }

    private static RecordBatch? BatchAt(ReadOnlyMemory<byte> rest)
    {
        const int LengthAt = sizeof(long);
        const int MagicAt = 16;
        if (rest.Length < RecordBatch.HeaderSize || rest.Span[MagicAt] != RecordBatch.CurrentMagic)
        {
            return null;
        }

        long size = LengthAt + sizeof(int) + (long)BinaryPrimitives.ReadInt32BigEndian(rest.Span[LengthAt..]);
        if (size < RecordBatch.HeaderSize || size > rest.Length)
        {
            return null;
        }

        var batch = new RecordBatch(rest[..(int)size]);
        return batch.IsCrcValid() ? batch : null;
    }

    private IEnumerable<PlacedBatch> BatchesIn(string path)
    {
        byte[] content = _files[path];
        for (int position = 0; position < content.Length;)
        {
            RecordBatch? found = BatchAt(content.AsMemory(position));
            if (found is { } batch)
            {
                yield return new PlacedBatch(path, position, batch);
            }

            position += found?.SizeInBytes ?? 1;
        }
    }

    private void Add(SimulatedDisk disk, string folder)
    {
        foreach (StorageEntry entry in disk.List(folder))
        {
            string path = $"{folder}/{entry.Name}";
            if (entry.IsDirectory)
            {
                Add(disk, path);
            }
            else
            {
                _files[path] = disk.ReadAllBytes(path)!;
            }
        }
    }
}
