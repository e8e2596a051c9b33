using Compat.Brokers.Tests.Data;
using Compat.Brokers.Tests.Transport;
using Compat.Coordination.Transactions;
using Compat.Log;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Transactions;

/// <summary>The first write of a transaction to a partition, when the coordinator does not simply confirm it.</summary>
public sealed class TransactionGateTests
{
    private const short Verifying = 11;
    private const short Adding = 12;

    [Theory]
    [InlineData(Verifying, ErrorCode.NotEnoughReplicas)]
    [InlineData(Adding, ErrorCode.ConcurrentTransactions)]
    public async Task A_write_gets_a_retriable_error_if_the_previous_transaction_does_not_complete(short version, ErrorCode expected)
    {
        await using var fixture = new DataFixture();
        using TestClient client = await fixture.ConnectAsync();
        fixture.Participation.Answer = _ =>
        {
            fixture.Time.Advance(TimeSpan.FromSeconds(1));
            return Task.FromResult(new AddPartitionsResult(ErrorCode.ConcurrentTransactions));
        };

        Assert.Equal(expected, await new TransactionClient(client).ProduceAsync(version, 0, "a"));
        Assert.Equal(0, fixture.Partition(0).Log.LogEndOffset);
    }

    [Fact]
    public async Task A_write_waits_for_the_previous_transaction_to_complete()
    {
        await using var fixture = new DataFixture();
        var time = new Hosting.WatchedTime();
        TimeSpan pause = TimeSpan.FromMilliseconds(20);
        var gate = new Producing.TransactionGate(fixture.Participation, time, () => true, pause, retryFor: 5 * pause);
        var answers = new Queue<ErrorCode>([ErrorCode.ConcurrentTransactions, ErrorCode.None]);
        fixture.Participation.Answer = _ => Task.FromResult(new AddPartitionsResult(answers.Dequeue()));

        Task<IReadOnlyDictionary<TopicPartition, ErrorCode>> errors =
            gate.EnterAsync("t", 7, 0, [fixture.Partition(0)], Producing.TransactionClient.AddsByWriting).AsTask();
        await time.UntilTimersAsync(pause);
        time.Advance(pause);

        Assert.Empty(await errors);
    }

    [Fact]
    public async Task A_write_asks_again_at_once_if_the_coordinator_has_held_its_request()
    {
        await using var fixture = new DataFixture();
        using TestClient client = await fixture.ConnectAsync();
        var answers = new Queue<ErrorCode>([ErrorCode.ConcurrentTransactions, ErrorCode.ConcurrentTransactions, ErrorCode.None]);
        fixture.Participation.Answer = _ =>
        {
            fixture.Time.Advance(TimeSpan.FromMilliseconds(10));
            return Task.FromResult(new AddPartitionsResult(answers.Dequeue()));
        };

        Assert.Equal(ErrorCode.None, await new TransactionClient(client).ProduceAsync(Adding, 0, "a"));
    }

    [Fact]
    public async Task A_fenced_producer_is_told_so_without_a_coordinator()
    {
        await using var fixture = new DataFixture();
        using TestClient client = await fixture.ConnectAsync();
        Assert.Equal(ErrorCode.None, await new TransactionClient(client) { Epoch = 1 }.ProduceAsync(Adding, 0, "successor"));
        fixture.Participation.Answer = _ => Task.FromResult(new AddPartitionsResult(ErrorCode.CoordinatorNotAvailable));

        Assert.Equal(ErrorCode.InvalidProducerEpoch, await new TransactionClient(client).ProduceAsync(Adding, 0, "fenced"));
        Assert.Equal(ErrorCode.InvalidProducerEpoch, fixture.Partition(0).Log.CheckTransaction(producerId: 0, epoch: 0));
    }

    [Fact]
    public async Task A_write_can_be_retried_if_its_log_was_truncated_under_another_leader_before_the_confirmation()
    {
        await using var fixture = new DataFixture();
        using TestClient client = await fixture.ConnectAsync();
        var producer = new TransactionClient(client);
        var confirmed = Task.FromResult(new AddPartitionsResult(ErrorCode.None));
        fixture.Append(0, "truncated");
        fixture.Participation.Answer = _ =>
        {
            fixture.RemoveLeader(0);
            fixture.Partition(0).Log.TruncateTo(0);
            fixture.Elect(DataFixture.TopicId, leader: 1);
            return confirmed;
        };

        Assert.Equal(ErrorCode.NotLeaderOrFollower, await producer.ProduceAsync(Verifying, 0, "a"));

        fixture.Participation.Answer = _ => confirmed;
        Assert.Equal(ErrorCode.None, await producer.ProduceAsync(Verifying, 0, "a"));
    }

    [Fact]
    public async Task A_confirmation_that_arrives_after_the_abort_marker_opens_no_transaction()
    {
        await using var fixture = new DataFixture();
        using TestClient client = await fixture.ConnectAsync();
        fixture.Participation.Answer = _ =>
        {
            byte[] marker = new EndTransactionMarker(ControlRecordType.Abort, 0).ToBatch(fixture.NowMs, 0, 0);
            fixture.Partition(0).AppendAsLeader(marker, -1, AppendOrigin.Coordinator);
            return Task.FromResult(new AddPartitionsResult(ErrorCode.None));
        };

        Assert.Equal(ErrorCode.InvalidTxnState, await new TransactionClient(client).ProduceAsync(Verifying, 0, "late"));
        Assert.False(fixture.Partition(0).Log.HasOpenTransaction(0));
    }
}
