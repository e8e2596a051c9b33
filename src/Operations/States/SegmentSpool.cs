using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Operations.States;

/// <summary>
/// Collects batches on disk for a state whose lengths are not known in advance, because state.json comes first. Dispose it after the state
/// is written. Not thread-safe.
/// </summary>
public sealed class SegmentSpool : IDisposable
{
    private const int MaxSegmentBytes = 1 << 30;

    private readonly PendingFile _file;
    private SavedSegment? _last;
    private long _length;

    /// <summary>Creates a nameless file in the directory of <paramref name="path"/>.</summary>
    /// <exception cref="IOException">It cannot be created; the message is one line for the user.</exception>
    public SegmentSpool(string path)
    {
        _file = new PendingFile(path);
        _file.Unlink();
    }

    /// <summary>
    /// Adds whole batches to a partition's segments. Each change of the partition begins a segment. The caller sets the partition's start
    /// and end.
    /// </summary>
    public void Append(SavedPartition partition, ReadOnlySpan<byte> batches)
    {
        if (batches.IsEmpty)
        {
            return;
        }

        Stream file = _file.Stream;
        bool followsLast = ReferenceEquals(partition.Segments.LastOrDefault(), _last);
        if (_last is null || !followsLast || _last.Length + batches.Length > MaxSegmentBytes)
        {
            long start = _length;
            _last = new SavedSegment(RecordBatchHeader.Read(batches).BaseOffset, 0, (destination, position) =>
            {
                file.Position = start + position;
                return file.Read(destination);
            });
            partition.Segments.Add(_last);
        }

        file.Position = _length;
        file.Write(batches);
        _length += batches.Length;
        _last = _last with { Length = _last.Length + batches.Length };
        partition.Segments[^1] = _last;
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();
}
