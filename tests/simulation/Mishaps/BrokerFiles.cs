using Compat.Platform.Files;
using Compat.Simulation.Nodes;
using Compat.Wire.Records;

namespace Compat.Simulation.Mishaps;

/// <summary>Reads and changes the files of a broker from outside its process.</summary>
internal sealed class BrokerFiles(SimulatedBroker broker)
{
    /// <summary>The files whose path contains a text, ordered by path.</summary>
    public List<string> Find(string text) => [.. Below("/").Where(path => path.Contains(text, StringComparison.Ordinal)).Order(StringComparer.Ordinal)];

    /// <summary>The segments that have records and whose path contains a text, oldest first.</summary>
    public List<string> Segments(string text) => [.. Find(text).Where(path => path.EndsWith(".log", StringComparison.Ordinal) && Read(path).Length > 0)];

    /// <summary>The content of a file. That of a segment lacks the zeros after its batches.</summary>
    public byte[] Read(string path)
    {
        using IStorageFile file = broker.Disk.Open(path, StorageOpenMode.Existing);
        byte[] content = new byte[file.Length];
        file.Read(content, 0);
        return path.EndsWith(".log", StringComparison.Ordinal) ? WithoutZeros(content) : content;
    }

    public void Write(string path, byte[] content)
    {
        using IStorageFile file = broker.Disk.Open(path, StorageOpenMode.OpenOrCreate);
        file.Truncate(0);
        file.Write(content, 0);
    }

    /// <summary>Inverts the bits of one byte.</summary>
    public void Damage(string path, Index position)
    {
        byte[] content = Read(path);
        content[position] ^= byte.MaxValue;
        Write(path, content);
    }

    /// <summary>Copies the files whose path contains a text. The returned action undoes all later changes of such files.</summary>
    public Action Save(string text)
    {
        List<(string Path, byte[] Content)> saved = [.. Find(text).Select(path => (path, Read(path)))];
        return () =>
        {
            broker.DeleteFiles(path => path.Contains(text, StringComparison.Ordinal));
            saved.ForEach(file => Write(file.Path, file.Content));
        };
    }

    private IEnumerable<string> Below(string directory) => broker.Disk.List(directory)
        .SelectMany(entry => entry.IsDirectory ? Below(Path.Combine(directory, entry.Name)) : [Path.Combine(directory, entry.Name)]);

    private static byte[] WithoutZeros(byte[] segment)
    {
        long end = 0;
        while (end + RecordBatch.HeaderSize <= segment.Length && segment.AsSpan((int)end).ContainsAnyExcept((byte)0))
        {
            end += Math.Max(RecordBatch.HeaderSize, RecordBatchHeader.Read(segment.AsSpan((int)end)).SizeInBytes);
        }

        return end < segment.Length && !segment.AsSpan((int)end).ContainsAnyExcept((byte)0) ? segment[..(int)end] : segment;
    }
}
