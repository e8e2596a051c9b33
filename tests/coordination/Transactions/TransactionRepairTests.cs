using Compat.Coordination.Transactions;
using Compat.Wire;
using Compat.Wire.Messages;
using Question = Compat.Wire.Messages.ListTransactionsRequest.OpenTransaction;

namespace Compat.Coordination.Tests.Transactions;

/// <summary>The coordinator's verdicts on open transactions, and the state that must survive a change of coordinator.</summary>
public sealed class TransactionRepairTests : IDisposable
{
    private const short OldProtocol = 4;
    private const short NewProtocol = 5;

    private readonly TransactionFixture _fixture = new();

    public TransactionRepairTests() => _fixture.Metadata.SetTransactionVersion(2);

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData(OldProtocol, ErrorCode.UnknownProducerId)]
    [InlineData(NewProtocol, ErrorCode.TransactionAbortable)]
    public async Task A_proven_loss_forbids_commits_until_the_next_epoch(short version, ErrorCode refusal)
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);
        Assert.Equal(TransactionVerdict.Lost, await JudgeAsync(Open(producer, 1, isProven: true)));
        await _fixture.RestartAsync();

        Assert.Equal(refusal, (await _fixture.End(producer, true, version)).ErrorCode);
        Assert.Equal(ErrorCode.None, (await _fixture.End(producer, false, version)).ErrorCode);
        producer = await _fixture.Init(producer.ProducerId, producer.ProducerEpoch);
        await _fixture.Add(producer, 0);
        Assert.Equal(ErrorCode.None, (await _fixture.End(producer, true, version)).ErrorCode);
    }

    [Fact]
    public async Task A_late_question_or_another_leaders_claim_does_not_forbid_the_commit()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);
        Assert.Equal(TransactionVerdict.Lost, await JudgeAsync(Open(producer, 1)));
        Question ofAnotherLeader = Open(producer, 1, isProven: true);
        ofAnotherLeader.LeaderEpoch++;
        Assert.Equal(TransactionVerdict.Undecided, await JudgeAsync(ofAnotherLeader));

        Assert.Equal(ErrorCode.None, (await _fixture.End(producer, true, OldProtocol)).ErrorCode);
    }

    [Fact]
    public async Task Only_the_current_coordinator_calls_a_producer_unknown()
    {
        Question question = Open(new InitProducerIdResponse { ProducerId = 7 }, 0);

        Assert.Equal(TransactionVerdict.UnknownProducer, await JudgeAsync(question));
        Assert.Equal(TransactionVerdict.Undecided, await JudgeAsync(question, coordinatorEpoch: 1));
    }

    [Fact]
    public async Task Records_that_only_an_earlier_transaction_has_verified_are_lost()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);
        await _fixture.Verify(producer, 0);
        await _fixture.End(producer, false, OldProtocol);
        await _fixture.Add(producer, 0);
        Assert.Equal(TransactionVerdict.Lost, await JudgeAsync(Open(producer, 0)));

        Question unverified = Open(producer, 0);
        unverified.VerifiedLeaderEpoch = -1;
        Assert.Equal(TransactionVerdict.Alive, await JudgeAsync(unverified));

        await _fixture.Verify(producer, 0);
        Assert.Equal(TransactionVerdict.Alive, await JudgeAsync(Open(producer, 0)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_next_coordinator_accepts_a_repeated_InitProducerId(bool isTransactionOpen)
    {
        InitProducerIdResponse producer = await _fixture.Init();
        if (isTransactionOpen)
        {
            await _fixture.Add(producer, 0);
        }

        InitProducerIdResponse first = await _fixture.Init(producer.ProducerId, producer.ProducerEpoch);
        await _fixture.RestartAsync();
        InitProducerIdResponse repeated = await _fixture.Init(producer.ProducerId, producer.ProducerEpoch);

        Assert.Equal((ErrorCode.None, first.ProducerEpoch), (repeated.ErrorCode, repeated.ProducerEpoch));
    }

    [Fact]
    public async Task The_next_coordinator_still_fences_a_replaced_producer()
    {
        InitProducerIdResponse replaced = await _fixture.Init();
        await _fixture.Init();
        await _fixture.RestartAsync();

        Assert.Equal(ErrorCode.ProducerFenced, (await _fixture.Init(replaced.ProducerId, replaced.ProducerEpoch)).ErrorCode);
    }

    [Fact]
    public async Task Records_that_a_leader_has_added_need_no_verification()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);
        await _fixture.Verify(producer, 0);
        await _fixture.End(producer, true, OldProtocol);
        await _fixture.Coordinator.AddPartitionsAsync(
            new(TransactionFixture.Id, producer.ProducerId, producer.ProducerEpoch, [new("orders", 0)], TransactionState.EpochBumpVersion));

        Assert.Equal(TransactionVerdict.Alive, await JudgeAsync(Open(producer, 0)));
    }

    private static Question Open(InitProducerIdResponse producer, int partition, bool isProven = false) =>
        new() { ProducerId = producer.ProducerId, ProducerEpoch = producer.ProducerEpoch, Topic = "orders", Partition = partition, IsProvenLost = isProven };

    private async Task<TransactionVerdict> JudgeAsync(Question question, int coordinatorEpoch = 0)
    {
        var request = new ListTransactionsRequest { OpenTransactions = [question], Coordinators = [new() { LeaderEpoch = coordinatorEpoch }] };
        return (TransactionVerdict)Assert.Single((await _fixture.Coordinator.ListAsync(request)).Verdicts);
    }
}
