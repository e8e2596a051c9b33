using Compat.Brokers.Tests.Data;
using Compat.Log;
using Compat.Log.Timing;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Brokers.Tests.Fetching;

/// <summary>A fetch that waits for <c>fetch.min.bytes</c> in many partitions. After three earlier fetches, its session has made them idle.</summary>
public sealed class MinBytesTests
{
    private const int MinBytes = 5_000;

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public Task A_write_reads_only_its_partition_until_the_minimum_is_reached(int earlierFetches) => RunAsync(earlierFetches, (fixture, client, partitions) =>
    {
        var random = new Random(earlierFetches);
        while (true)
        {
            Partition written = partitions[random.Next(partitions.Length)];
            long ReadsOfOthers() => partitions.Except([written]).Sum(partition => partition.Counters.FetchRequests);
            long reads = ReadsOfOthers();

            InBurst(client, () => written.AppendAsLeader(fixture.Batch(new string('x', random.Next(50))), 1, AppendOrigin.Client));

            long stored = partitions.Sum(partition => partition.Log.Size);
            if (stored >= MinBytes)
            {
                Assert.NotNull(client.Receive());
                Assert.Equal(stored, partitions.Sum(partition => partition.Counters.BytesOut));
                return;
            }

            Assert.Null(client.Receive());
            Assert.Equal(reads, ReadsOfOthers());
        }
    });

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public Task An_error_ends_the_wait_below_the_minimum(int earlierFetches) => RunAsync(earlierFetches, (fixture, client, partitions) =>
    {
        InBurst(client, () => partitions[7].AppendAsLeader(fixture.Batch("a"), 1, AppendOrigin.Client));

        InBurst(client, () => partitions[7].DeleteRecordsBefore(1));

        Assert.Contains(nameof(ErrorCode.OffsetOutOfRange), client.Receive());
    });

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public Task A_deleted_topic_ends_the_wait(int earlierFetches) => RunAsync(earlierFetches, (fixture, client, partitions) =>
    {
        InBurst(client, () => fixture.RemoveTopic(partitions[7].TopicId));

        Assert.Contains(nameof(ErrorCode.UnknownTopicId), client.Receive());
    });

    // Without the test's synchronization context, a completed wait continues on the thread that ends the burst.
    private static Task RunAsync(int earlierFetches, Action<DataFixture, ModelClient, Partition[]> duringWait) => Task.Run(async () =>
    {
        await using var fixture = new DataFixture();
        using var deadlines = new DeadlineQueue(fixture.Time);
        Partition[] partitions = [.. Enumerable.Range(1, 20).Select(number => fixture.AddReplicated($"topic-{number}", new Uuid(1, (ulong)number), [1], [1]))];
        var client = new ModelClient(fixture, deadlines);
        Array.ForEach(partitions, partition => client.Seek(partition, 0));
        for (int i = 0; i < earlierFetches; i++)
        {
            client.Send();
            client.Receive();
        }

        InBurst(client, () => client.Send(maxWaitMs: 500, MinBytes));
        Assert.Null(client.Receive());
        duringWait(fixture, client, partitions);
    });

    private static void InBurst(ModelClient client, Action action)
    {
        client.Burst.Begin();
        action();
        client.Burst.End(0);
    }
}
