using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Log.Tests;

/// <summary>A log directory that the broker creates itself.</summary>
public sealed class NewDirectoryTests
{
    private const int PowerLosses = 20;

    private readonly SimulatedDisk _disk = new(TimeProvider.System);

    [Theory]
    [InlineData("/share/compat/data")]
    [InlineData("/data/")]
    public void A_new_directory_survives_a_power_loss_with_its_parents(string path)
    {
        using LogManager manager = Open(_disk, path, flushes: true);

        Assert.All(Enumerable.Range(0, PowerLosses), seed => Assert.True(_disk.AfterPowerLoss(new Random(seed)).DirectoryExists(path)));
    }

    [Fact]
    public void The_parents_of_temporary_data_are_not_flushed()
    {
        List<string> flushed = [];
        var storage = new FaultyStorage(_disk) { Before = (operation, path) => flushed.AddRange(operation == StorageOperation.FlushDirectory ? [path] : []) };

        using LogManager manager = Open(storage, "/temporary/data", flushes: false);

        Assert.Empty(flushed.Intersect(["/", "/temporary"]));
    }

    [Fact]
    public void A_failed_flush_of_a_parent_fails_the_start()
    {
        var storage = new FaultyStorage(_disk)
        {
            Fault = (operation, path) => operation == StorageOperation.FlushDirectory && path == "/share" ? new IOException("EIO") : null,
        };

        Assert.Throws<LogDirectoryException>(() => Open(storage, "/share/data", flushes: true));
    }

    private static LogManager Open(IStorage storage, string path, bool flushes) => LogManager.Open(
        new LogContext(storage, TimeProvider.System, new Random(3), NullLogger.Instance),
        new LogManagerOptions { LogDirs = [path], ClusterId = "cluster", NodeId = 1, FlushOnClose = flushes });
}
