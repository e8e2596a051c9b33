using Compat.Platform.Files;

namespace Compat.Platform.Tests.Files;

public sealed class PendingOperationsTests : IDisposable
{
    private readonly PendingOperations _operations = new();
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void The_slices_of_a_long_flush_count_as_progress()
    {
        Assert.SkipUnless(Capabilities.HasRangeFlush, "The platform flushes a file in one call.");
        string path = Path.Combine(_directory.Path, "large");
        using IStorageFile file = new FileSystemStorage().Open(path, StorageOpenMode.Truncate);
        file.Write([1], 0);
        file.Write([1], 3 * SlicedFlush.SliceBytes);
        using PendingOperations.Scope flush = _operations.Begin(path, file);
        _operations.Check();
        Assert.Equal(new StalledOperation(path, 1), _operations.Check());

        file.Flush();

        Assert.Null(_operations.Check());
        Assert.Equal(new StalledOperation(path, 1), _operations.Check());
    }
}
