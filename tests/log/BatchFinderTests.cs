using Compat.Log.Segments;
using Compat.Platform;
using Compat.Platform.Files;
using Compat.Platform.Processes;

namespace Compat.Log.Tests;

public sealed class BatchFinderTests
{
    private const int Megabyte = 1 << 20;
    private const int FileBytes = 64 * Megabyte;

    // The base offset 0 is a run of zeros, so the batch can begin within the hole.
    [Theory]
    [InlineData(-1)]
    [InlineData(Megabyte - 61)]
    [InlineData(Megabyte - 60)]
    [InlineData(32 * Megabyte)]
    [InlineData((32 * Megabyte) - 8)]
    public void A_search_skips_the_holes_of_a_sparse_file_and_finds_a_batch_after_them(int position)
    {
        Assert.SkipUnless(Capabilities.CanFindHoles, "This system cannot find holes.");
        using var directory = new TemporaryDirectory();
        using var file = new CountedFile(HostMachine.CreateStorage().Open(Path.Combine(directory.Path, "0.log"), StorageOpenMode.OpenOrCreate));
        file.Truncate(FileBytes);
        if (position >= 0)
        {
            file.Write(Batches.Of(0, "a").AsSpan(sizeof(long)), position + sizeof(long));
        }

        Assert.Equal(position, BatchFinder.Find(file, 0, FileBytes, 0, long.MaxValue));
        Assert.InRange(file.BytesRead, 0, FileBytes / 8);
    }

    private sealed class CountedFile(IStorageFile file) : IStorageFile
    {
        public long BytesRead { get; private set; }

        public long Length => file.Length;

        public int Read(Span<byte> destination, long position)
        {
            BytesRead += destination.Length;
            return file.Read(destination, position);
        }

        public long FindData(long position) => file.FindData(position);

        public void Write(ReadOnlySpan<byte> source, long position) => file.Write(source, position);

        public void Truncate(long length) => file.Truncate(length);

        public void Flush() => file.Flush();

        public void Dispose() => file.Dispose();
    }
}
