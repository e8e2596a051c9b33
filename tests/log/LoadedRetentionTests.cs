using System.Globalization;
using Compat.Log.Configuration;
using Compat.Log.Loading;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

public sealed class LoadedRetentionTests
{
    private const long NowMs = 1_700_000_000_000;
    private const long DayMs = 86_400_000;

    [Theory]
    [InlineData(6, false, 0)]
    [InlineData(8, false, 1)]
    [InlineData(6, true, 0)]
    [InlineData(8, true, 1)]
    public void Old_records_stay_for_a_week_after_their_loading(int daysAgo, bool isOfEarlierRelease, int deleted)
    {
        var time = new FakeTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(NowMs));
        var storage = new MemoryStorage(time);
        long loadedAtMs = NowMs - (daysAgo * DayMs);
        storage.CreateDirectory("/data/orders-0");
        if (isOfEarlierRelease)
        {
            storage.ReplaceAllText("/data/orders-0/loaded-at", loadedAtMs.ToString(CultureInfo.InvariantCulture), flush: false);
        }

        PartitionLog log = PartitionLog.Open(new LogContext(storage, time, new Random(1), NullLogger.Instance), "/data/orders-0", new LogLoadOptions
        {
            TopicPartition = new TopicPartition("orders", 0),
            Config = LogConfig.Default with { LoadedAtMs = isOfEarlierRelease ? 0 : loadedAtMs },
        });
        log.AppendAsLeader(Batches.Of(NowMs - (30 * DayMs), "a"), leaderEpoch: 0);
        log.AdvanceHighWatermark(1);

        Assert.Equal(deleted, log.DeleteOldSegments());
    }
}
