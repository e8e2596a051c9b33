using Compat.Brokers.Clients;
using Compat.Brokers.Fetching;
using Compat.Brokers.Tests.Data;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Sharing;
using Compat.Brokers.Tests.Transport;
using Compat.Log;
using Compat.Log.Timing;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Brokers.Tests.Fetching;

/// <summary>Sessions skip the partitions without news.</summary>
public sealed class IdlePartitionTests
{
    private const int Steps = 4_000;

    [Fact]
    public Task Sessions_respond_and_track_followers_exactly_as_a_full_scan() =>
        TestSeeds.RunAsync(quick: 3, all: 30, async seed =>
        {
            string? difference = await FindDifferenceAsync(seed, LostNotification.None);
            Assert.True(difference is null, difference);
        });

    // In these seeds, a log without new records fails while a fetch waits for its minimum.
    [Theory]
    [InlineData(41876125)]
    [InlineData(698241614)]
    [InlineData(233546671)]
    [InlineData(733345384)]
    [InlineData(239442484)]
    [InlineData(499548287)]
    public async Task A_failed_log_ends_the_wait_of_a_session_as_that_of_a_full_scan(int seed) =>
        Assert.Null(await FindDifferenceAsync(seed, LostNotification.None));

    [Fact]
    public async Task A_position_beyond_the_log_end_ends_the_wait_of_a_session_as_that_of_a_full_scan() =>
        Assert.Null(await FindDifferenceAsync(seed: 688271414, LostNotification.None));

    [Theory]
    [InlineData(LostNotification.Append)]
    [InlineData(LostNotification.DeleteRecords)]
    [InlineData(LostNotification.Retention)]
    [InlineData(LostNotification.Truncation)]
    [InlineData(LostNotification.Failure)]
    public async Task The_model_finds_a_lost_notification(LostNotification lost)
    {
        string? difference = null;
        for (int seed = 0; seed < 10 && difference is null; seed++)
        {
            difference = await FindDifferenceAsync(seed, lost);
        }

        Assert.NotNull(difference);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(2)]
    public async Task A_fetch_reads_only_the_partition_that_has_changed(int replicaId)
    {
        await using var fixture = new DataFixture();
        using var deadlines = new DeadlineQueue(fixture.Time);
        fixture.AddBroker(2);
        int[] replicas = replicaId < 0 ? [1] : [1, 2];
        Partition idle = fixture.AddReplicated("idle", new Uuid(1, 1), replicas, replicas);
        Partition busy = fixture.AddReplicated("busy", new Uuid(1, 2), replicas, replicas);
        var client = new ModelClient(fixture, deadlines, replicaId);
        client.Seek(idle, 0);
        client.Seek(busy, 0);
        for (int i = 0; i < 3; i++)
        {
            client.Send();
            client.Receive();
        }

        long reads = idle.Counters.FetchRequests;
        client.Send(maxWaitMs: 500);
        Assert.Null(client.Receive());
        busy.AppendAsLeader(fixture.Batch("a"), 1, AppendOrigin.Client);

        await Eventually.True(() => client.Receive() is not null);
        Assert.Equal((replicaId < 0, replicaId >= 0), (busy.Counters.BytesOut > 0, busy.Counters.ReplicationBytesOut > 0));
        Assert.Equal(reads, idle.Counters.FetchRequests);

        FetchSession session = fixture.Sessions.Find(client.SessionId)!;
        fixture.Sessions.Remove(session.Id);
        Assert.False(session.Find(new FetchKey("", idle.TopicId, 0))!.IsIdle);
    }

    [Fact]
    public async Task A_connection_reports_the_last_fetch_of_an_idle_partition()
    {
        await using var fixture = new DataFixture();
        using var deadlines = new DeadlineQueue(fixture.Time);
        var client = new ModelClient(fixture, deadlines);
        client.Seek(fixture.Partition(0), 0);
        for (int i = 0; i < 10; i++)
        {
            fixture.Time.Advance(TimeSpan.FromSeconds(1));
            client.Send();
            client.Receive();
        }

        ConnectionReport report = ConnectionActivity.Of(client.Connection, 0).Report(new ClientQuery(), 1, new Moment(fixture.Time))!;

        Assert.Equal(fixture.NowMs, report.Topics.Single().LastFetchAt);
    }

    [Fact]
    public async Task An_idle_share_session_gets_new_records_released_records_and_errors()
    {
        const sbyte Accept = 1;
        const sbyte Release = 2;
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        var member = new ShareMember(broker, client, "m");
        await member.JoinAsync();
        broker.Parts.Lookup.Find(MemoryBroker.Topic, 0, out Partition? partition);
        await BecomeIdleAsync();

        int deadlines = broker.Parts.Requests.Deadlines.Count;
        Task<List<(long Offset, string Value, int Delivery)>> waiting = member.ReadAsync(maxWaitMs: 60_000);
        await Eventually.True(() => broker.Parts.Requests.Deadlines.Count > deadlines);
        partition!.AppendAsLeader(DataFixture.BatchAt(broker.Time.GetUtcNow().ToUnixTimeMilliseconds(), "a"), 1, AppendOrigin.Client);
        Assert.Equal([(0L, "a", 1)], await waiting);

        await member.AcknowledgeAsync(2, 0, 0, Release);
        Assert.Equal([(0L, "a", 2)], await member.ReadAsync());
        await member.AcknowledgeAsync(2, 0, 0, Accept);
        await BecomeIdleAsync();

        deadlines = broker.Parts.Requests.Deadlines.Count;
        Task<Wire.Messages.ShareFetchResponse> failing = member.FetchAsync(2, maxWaitMs: 60_000);
        await Eventually.True(() => broker.Parts.Requests.Deadlines.Count > deadlines);
        await broker.DeleteTopicAsync(MemoryBroker.Topic);
        Assert.NotEqual(ErrorCode.None, (await failing).Responses[0].Partitions[0].ErrorCode);

        Task BecomeIdleAsync() => Eventually.True(async () =>
        {
            long reads = partition!.Counters.FetchRequests;
            Assert.Empty(await member.ReadAsync());
            return partition.Counters.FetchRequests == reads;
        });
    }

    // Without the test's synchronization context, a completed wait continues on the model's thread.
    private static Task<string?> FindDifferenceAsync(int seed, LostNotification lost) => Task.Run<string?>(async () =>
    {
        await using var reference = new FetchModel(seed, scansAll: true, lost);
        await using var model = new FetchModel(seed, scansAll: false, lost);
        for (int step = 0; step < Steps; step++)
        {
            string expected = reference.Step();
            string actual = model.Step();
            if (expected != actual)
            {
                return $"Step {step} differs.\nFull scan: {expected}\nSession:   {actual}";
            }
        }

        Assert.True(model.Reads < reference.Reads, "No partition became idle.");
        return null;
    });
}
