using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Transactions;

/// <summary>The only replica of the coordinator's log has lost the latest records of a transactional id.</summary>
public sealed class HiddenEpochTests : IDisposable
{
    private const short OldProtocol = 4;
    private const short NewProtocol = 5;

    private readonly TransactionFixture _fixture = new();

    public HiddenEpochTests() => _fixture.Metadata.SetTransactionVersion(2);

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task All_former_epochs_are_fenced_even_after_the_damage_is_gone()
    {
        InitProducerIdResponse replaced = await _fixture.Init();
        InitProducerIdResponse hidden = await _fixture.Init();
        _fixture.Log.Corrupt(1);
        await _fixture.RestartAsync();
        await Eventually.True(() => _fixture.Log.EndOffset == 3);
        _fixture.Log.StartOffset = 2;
        await _fixture.RestartAsync();

        foreach (InitProducerIdResponse former in (InitProducerIdResponse[])[replaced, hidden])
        {
            Assert.Equal(ErrorCode.ProducerFenced, (await _fixture.Add(former, 0)).Error);
            Assert.Equal(ErrorCode.ProducerFenced, (await _fixture.Init(former.ProducerId, former.ProducerEpoch)).ErrorCode);
        }

        InitProducerIdResponse next = await _fixture.Init();
        Assert.NotEqual(hidden.ProducerId, next.ProducerId);

        // The new producer's records follow the loss.
        _fixture.Log.StartOffset = 0;
        await _fixture.RestartAsync();
        Assert.Equal(ErrorCode.None, (await _fixture.Add(next, 0)).Error);
    }

    [Theory]
    [InlineData(OldProtocol, 2, false)]
    [InlineData(NewProtocol, 2, false)]
    [InlineData(OldProtocol, 3, true)]
    [InlineData(NewProtocol, 3, true)]
    public async Task An_open_transaction_is_aborted_and_a_decided_one_is_finished(short version, int firstLost, bool isCommitted)
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Add(producer, 0);
        await _fixture.End(producer, true, version);
        await _fixture.UntilStateAsync("CompleteCommit");
        await _fixture.Init();
        for (int batch = firstLost; batch < _fixture.Log.Batches.Count; batch++)
        {
            _fixture.Log.Corrupt(batch);
        }

        await _fixture.RestartAsync();
        await _fixture.UntilStateAsync("Empty");

        Assert.Equal((2, isCommitted), (_fixture.Markers.Written.Count, _fixture.Markers.Written[^1].End.IsCommitted));
        Assert.NotEqual(producer.ProducerId, (await _fixture.Init()).ProducerId);
    }

    [Fact]
    public async Task After_a_torn_end_the_producer_continues_and_the_next_process_gets_a_new_id()
    {
        InitProducerIdResponse producer = await _fixture.Init();
        await _fixture.Init();
        _fixture.Log.Corrupt(1);
        _fixture.Log.IsLossCertain = false;
        await _fixture.RestartAsync();

        Assert.Equal(ErrorCode.None, (await _fixture.Add(producer, 0)).Error);
        Assert.Equal(ErrorCode.None, (await _fixture.End(producer, true, OldProtocol)).ErrorCode);
        await _fixture.UntilStateAsync("CompleteCommit");
        InitProducerIdResponse next = await _fixture.Init();

        Assert.NotEqual(producer.ProducerId, next.ProducerId);
        Assert.Equal(next.ProducerId, (await _fixture.Init()).ProducerId);
    }
}
