using Compat.Brokers.Tests.Groups;
using Compat.Brokers.Tests.Transport;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Hosting;

/// <summary>A wall clock that is set wrong: sessions and retention go by the time that has passed.</summary>
public class WallClockTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public async Task A_wall_clock_that_jumps_ends_no_session_and_deletes_nothing(int hours)
    {
        await using MemoryBroker broker = await StartAsync("broker.session.timeout.ms=9000");
        using TestClient client = await broker.ConnectAsync();
        JoinGroupResponse member = await PrepareAsync(broker, client);
        Jump(broker, TimeSpan.FromHours(hours));
        Assert.Empty(await FindWrongsAsync(broker, client, member));

        // The same records go when the time has passed.
        broker.Time.Advance(TimeSpan.FromHours(2));
        await Eventually.True(() => Orders(broker).Log.LogStartOffset == 1, broker.Time, TimeSpan.FromSeconds(1), "the record is deleted in its time");
    }

    [Fact]
    public async Task The_check_finds_a_broker_that_goes_by_the_wall_clock()
    {
        await using MemoryBroker broker = await StartAsync();
        broker.Clock.IsMonotonicClockMissing = true;
        using TestClient client = await broker.ConnectAsync();
        JoinGroupResponse member = await PrepareAsync(broker, client);
        Jump(broker, TimeSpan.FromHours(1));

        // What is over goes with the next check, and a broker that is slow to end one check begins the next one later.
        string[] expected = ["a record was deleted", "a group that rests has lost its offset", "a transactional id was forgotten"];
        await Eventually.True(async () =>
        {
            broker.Time.Advance(TimeSpan.FromSeconds(1));
            return !expected.Except(await FindWrongsAsync(broker, client, member)).Any();
        });
    }

    [Fact]
    public async Task Records_offsets_and_transactional_ids_from_after_a_sleep_expire_on_time()
    {
        await using MemoryBroker broker = await StartAsync();
        Jump(broker, TimeSpan.FromHours(10));
        using TestClient client = await broker.ConnectAsync();
        JoinGroupResponse member = await PrepareAsync(broker, client);

        broker.Time.Advance(TimeSpan.FromMinutes(31));
        using TestClient reconnected = await broker.ConnectAsync();

        // Less than an hour passes in all, so the jump is never accepted.
        DateTimeOffset limit = broker.Time.GetUtcNow().AddMinutes(25);
        string[] expected = ["a record was deleted", "a group that rests has lost its offset", "a transactional id was forgotten"];
        await Eventually.True(async () =>
        {
            if (broker.Time.GetUtcNow() < limit)
            {
                broker.Time.Advance(TimeSpan.FromSeconds(1));
            }

            return !expected.Except(await FindWrongsAsync(broker, reconnected, member)).Any();
        });
    }

    private static Task<MemoryBroker> StartAsync(params string[] more) => MemoryBroker.StartAsync(
    [
        "log.retention.minutes=30", "log.retention.check.interval.ms=1000", "log.initial.task.delay.ms=1000",
        "offsets.retention.minutes=30", "offsets.retention.check.interval.ms=1000",
        "transactional.id.expiration.ms=1800000", "transaction.remove.expired.transaction.cleanup.interval.ms=1000",
        .. more,
    ]);

    /// <summary>A member of a group, the offset of a group that rests, a transactional id and a record.</summary>
    private static async Task<JoinGroupResponse> PrepareAsync(MemoryBroker broker, TestClient client)
    {
        await client.FindAsync("group");
        JoinGroupResponse member = await client.SettleAsync("group");
        Assert.Equal(ErrorCode.None, (await client.CommitAsync(5, "resting", MemoryBroker.Topic, default, 7, 0)).Partitions[0].ErrorCode);
        await client.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new FindCoordinatorRequest { Key = "id", KeyType = 1 }, 2);
        var init = new InitProducerIdRequest { TransactionalId = "id", TransactionTimeoutMs = 60_000 };
        Assert.Equal(ErrorCode.None, (await client.AskAsync<InitProducerIdRequest, InitProducerIdResponse>(init, 4)).ErrorCode);
        using (var builder = new RecordBatchBuilder())
        {
            builder.Append(broker.Clock.GetUtcNow().ToUnixTimeMilliseconds(), null, "young"u8.ToArray());
            Assert.Equal(ErrorCode.None, Orders(broker).AppendAsLeader(builder.Build(), 1, Compat.Log.AppendOrigin.Client).ErrorCode);
        }

        return member;
    }

    private static void Jump(MemoryBroker broker, TimeSpan ahead)
    {
        // Longer than the interval of any check, shorter than any session.
        broker.Clock.Ahead = ahead;
        for (int second = 0; second < 4; second++)
        {
            broker.Time.Advance(TimeSpan.FromSeconds(1));
        }
    }

    private static async Task<List<string>> FindWrongsAsync(MemoryBroker broker, TestClient client, JoinGroupResponse member)
    {
        List<string> wrongs = [];
        var heartbeat = new HeartbeatRequest { GroupId = "group", MemberId = member.MemberId, GenerationId = member.GenerationId };
        if ((await client.AskAsync<HeartbeatRequest, HeartbeatResponse>(heartbeat, 0)).ErrorCode != ErrorCode.None)
        {
            wrongs.Add("the session of a member has ended");
        }

        if (broker.Parts.Image.Cluster.Brokers.Values.Any(each => each.Fenced))
        {
            wrongs.Add("the broker is fenced");
        }

        if (Orders(broker).Log.LogStartOffset != 0)
        {
            wrongs.Add("a record was deleted");
        }

        var fetch = new OffsetFetchRequest { GroupId = "resting", Topics = null };
        if ((await client.AskAsync<OffsetFetchRequest, OffsetFetchResponse>(fetch, 5)).Topics.Count == 0)
        {
            wrongs.Add("a group that rests has lost its offset");
        }

        if ((await client.AskAsync<ListTransactionsRequest, ListTransactionsResponse>(new ListTransactionsRequest(), 0)).TransactionStates.Count == 0)
        {
            wrongs.Add("a transactional id was forgotten");
        }

        return wrongs;
    }

    private static Partition Orders(MemoryBroker broker) =>
        broker.Parts.Partitions.TryGet(MemoryBroker.Topic, 0, out Partition? partition) ? partition : throw new InvalidOperationException();
}
