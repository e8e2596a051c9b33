using Compat.Platform.Files;

namespace Compat.Platform.Tests.Files;

public sealed class SlicedFlushTests : IDisposable
{
    private const int Slice = SlicedFlush.SliceBytes;

    private readonly string _path = Path.Combine(Path.GetTempPath(), $"compat-slices-{Guid.NewGuid():N}");

    [Theory]
    [InlineData(0, Slice, 0)]
    [InlineData(0, Slice + 1, Slice)]
    [InlineData(0, 3 * Slice, 2 * Slice)]
    [InlineData(12_345, (2 * Slice) + 99, 2 * Slice)]
    [InlineData((2 * Slice) - 1, (2 * Slice) + 1, (2 * Slice) - 1)]
    public void Linux_leaves_at_most_one_slice_to_fsync(int from, int to, int rest)
    {
        using IStorageFile file = new FileSystemStorage().Open(_path, StorageOpenMode.OpenOrCreate);
        file.Write(new byte[to - from], from);

        long left = SlicedFlush.Run(file.Handle!, _path, from, to);

        Assert.Equal(Capabilities.HasRangeFlush ? rest : from, left);
    }

    [Fact]
    public void A_file_that_cannot_be_mapped_is_left_to_fsync()
    {
        using var writeOnly = new FileStream(_path, FileMode.CreateNew, FileAccess.Write);
        writeOnly.SetLength(3 * Slice);

        Assert.Equal(5, SlicedFlush.Run(writeOnly.SafeFileHandle, _path, 5, 3 * Slice));
    }

    [Fact]
    public void A_flush_after_a_truncation_keeps_the_length_and_the_bytes()
    {
        byte[] bytes = new byte[3 * Slice];
        new Random(1).NextBytes(bytes);
        using (IStorageFile file = new FileSystemStorage().Open(_path, StorageOpenMode.OpenOrCreate))
        {
            file.Write(bytes, 0);
            file.Truncate((2 * Slice) + 7);
            file.Flush();
        }

        Assert.True(bytes.AsSpan(0, (2 * Slice) + 7).SequenceEqual(File.ReadAllBytes(_path)));
    }

    public void Dispose() => File.Delete(_path);
}
