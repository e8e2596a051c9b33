using Compat.Log.Configuration;
using Compat.Log.Tests.Cleaning;

namespace Compat.Log.Tests;

public class RecordCountTests
{
    [Fact]
    public void The_count_equals_the_readable_records_through_markers_compaction_deletion_truncation_and_restarts()
    {
        int exact = 0;
        int seeds = TestSeeds.Run(quick: 10, all: 40, seed =>
        {
            Random random = new(seed);
            CleaningFixture fixture = new();
            for (int step = 0; step < 60; step++)
            {
                Change(fixture, random, producerId: step);
                RecordCount count = Count(fixture.Log);
                long start = fixture.Log.LogStartOffset;
                int expected = Batches.Values(fixture.Log.ReadBatches(start).Where(batch => !batch.Header.IsControl)).Count(record => record.Offset >= start);
                bool splitsCompactedBatch = fixture.Log.ReadBatches(start).Select(batch => batch.Header)
                    .Any(batch => batch.BaseOffset < start && batch.RecordCount <= batch.LastOffsetDelta);
                Assert.True(count.IsEstimate ? splitsCompactedBatch : count.Records == expected, $"seed {seed}, step {step}: {count.Records} for {expected}");
                exact += count.IsEstimate ? 0 : 1;
            }
        });

        Assert.InRange(exact, 45 * seeds, 60 * seeds);
    }

    [Fact]
    public void Appended_records_are_counted_without_reading()
    {
        LogFixture fixture = new();
        fixture.Append(Batches.FromProducer(7, 0, 0, count: 3, transactional: true));
        fixture.Append(Batches.Marker(commit: true, 7, 0), origin: AppendOrigin.Coordinator);

        RecordCount count = Count(fixture.Log, () => throw new InvalidOperationException("A file is read."));

        Assert.Equal((3, false, 4), (count.Records, count.IsEstimate, fixture.Log.LogEndOffset));
    }

    [Fact]
    public void After_a_restart_a_limited_count_is_an_estimate_and_later_counts_continue_it()
    {
        LogFixture fixture = new();
        for (int index = 0; index < 500; index++)
        {
            fixture.Append(Batches.FromProducer(index, 0, 0, transactional: true));
            fixture.Append(Batches.Marker(commit: true, index, 0), origin: AppendOrigin.Coordinator);
        }

        fixture.Restart();
        List<(long, bool)> counts = [];
        foreach (int allowed in new[] { 0, 1, 1, 2, 0 })
        {
            int steps = allowed;
            RecordCount count = Count(fixture.Log, () => steps-- > 0);
            counts.Add((count.Records, count.IsEstimate));
        }

        Assert.Equal([(1000, true), (872, true), (744, true), (500, false), (500, false)], counts);
    }

    [Fact]
    public void Recent_offsets_are_found_across_segments()
    {
        LogFixture fixture = new(config: LogConfig.Default);
        for (int second = 0; second < 10; second++)
        {
            fixture.Append(Batches.Of(fixture.NowMs + (second * 1000), "a", "b"));
            if (second % 3 == 0)
            {
                fixture.Log.Roll();
            }
        }

        Assert.Equal([20, 20, 16, 10, 2, 0], new[] { -5, 0, 2, 5, 9, 10 }.Select(second => fixture.Log.OffsetsSince(fixture.NowMs + (second * 1000))));
    }

    private static RecordCount Count(PartitionLog log, Func<bool>? mayRead = null)
    {
        RecordCount count = new(mayRead ?? (() => true));
        log.CountRecords(count);
        return count;
    }

    private static void Change(CleaningFixture fixture, Random random, long producerId)
    {
        PartitionLog log = fixture.Log;
        (string?, string?)[] records = [.. Enumerable.Range(0, random.Next(1, 5)).Select(_ => ((string?)$"k{random.Next(12)}", (string?)"v"))];
        switch (random.Next(12))
        {
            case 0:
                fixture.RollAndClean();
                break;
            case 1:
                log.DeleteRecordsBefore(random.NextInt64(log.LogStartOffset, log.HighWatermark + 1));
                break;
            case 2:
                fixture.Fixture.Restart(logStartOffset: log.LogStartOffset);
                break;
            case 3:
                // Only records above the high watermark may be cut.
                long end = log.LogEndOffset;
                fixture.Fixture.Append(Keyed.Batch(fixture.NowMs, records));
                Count(log);
                log.TruncateTo(end);
                break;
            case 4 or 5:
                fixture.Append(Keyed.FromProducer(producerId, 0, fixture.NowMs, transactional: true, records));
                fixture.Marker(commit: random.Next(2) == 0, producerId);
                break;
            default:
                fixture.Append(records);
                break;
        }
    }
}
