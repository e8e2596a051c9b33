using Compat.Log.Segments;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

/// <summary>A full disk takes only a part of a batch.</summary>
public sealed class RefusedWriteTests
{
    private const int Losses = 50;
    private const int FreeBytes = 20;

    [Fact]
    public void No_power_loss_brings_the_part_back_into_a_closed_segment()
    {
        var disk = new SimulatedDisk(new FakeTimeProvider());
        var fixture = new LogFixture(disk);
        fixture.AppendValues("flushed");
        fixture.Log.Flush();
        long flushedBytes = fixture.Log.Size;

        disk.CapacityBytes = disk.UsedBytes + FreeBytes;
        Assert.Equal(ErrorCode.KafkaStorageError, fixture.Append(Batches.Of(fixture.NowMs, "refused")).ErrorCode);
        disk.CapacityBytes = long.MaxValue;
        fixture.Log.Roll();
        fixture.AppendValues("next");
        fixture.Log.Flush();
        disk.FlushDirectory("/");

        string closed = Path.Combine(fixture.Directory, LogFileNames.Name(0, LogFileNames.LogSuffix));
        Assert.All(Enumerable.Range(0, Losses), seed => Assert.Equal(flushedBytes, disk.AfterPowerLoss(new Random(seed)).ReadAllBytes(closed)!.Length));
    }
}
