using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Saving;

/// <summary>A segment of a <see cref="FrozenLog"/>. It holds no file open until it is read.</summary>
internal sealed class FrozenSegment : IDisposable
{
    private readonly SegmentSlice? _slice;
    private readonly IStorage? _storage;
    private readonly string? _path;

    /// <summary>A segment of an open log, whose lock is held.</summary>
    public FrozenSegment(RecordFile file, long baseOffset)
    {
        BaseOffset = baseOffset;
        file.AddResponse();
        Size = file.Size;
        _slice = new SegmentSlice(file, file.Cuts, 0, Size);
    }

    /// <summary>A segment in the directory of a stopped broker.</summary>
    public FrozenSegment(IStorage storage, string path, long baseOffset, int size) => (_storage, _path, BaseOffset, Size) = (storage, path, baseOffset, size);

    public long BaseOffset { get; }

    public int Size { get; }

    public IStorageFile Open() => _slice is null ? _storage!.Open(_path!, StorageOpenMode.Existing) : new SliceFile(_slice);

    public void Dispose() => _slice?.Dispose();

    private sealed class SliceFile(SegmentSlice slice) : IStorageFile
    {
        public long Length => slice.Size;

        public int Read(Span<byte> destination, long position)
        {
            int count = (int)Math.Min(destination.Length, Length - position);
            slice.Read((int)position, destination[..count]);
            return count;
        }

        public void Write(ReadOnlySpan<byte> source, long position) => throw new NotSupportedException();

        public void Truncate(long length) => throw new NotSupportedException();

        public void Flush()
        {
        }

        public void Dispose()
        {
        }
    }
}
