using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Coordination.Tests.Runtime;

/// <summary>Loads of a log with a corrupt batch.</summary>
public sealed class DamagedLoadTests : IDisposable
{
    private const long Producer = 9;

    private readonly RuntimeFixture _fixture = new();

    private MemoryLog Log => _fixture.Log;

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public async Task A_shard_serves_and_writes_nothing_until_the_damage_is_final()
    {
        // A counter below zero writes a repayment as soon as it is loaded.
        Add(-1);
        Add(5);
        Log.Corrupt(1);
        Log.IsDamageFinal = false;
        _fixture.Runtime.StartServing(0, Log);

        await AdvanceUntilAsync(() => Log.Reads >= 4);
        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, (await _fixture.Get()).Error);
        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, (await _fixture.Add(1)).Error);
        Assert.Equal(2, Log.EndOffset);
        Assert.Single(_fixture.Logger.Messages, message => message.Message.Contains("wait for a whole replica", StringComparison.Ordinal));

        Log.IsDamageFinal = true;
        await AdvanceUntilAsync(() => Log.EndOffset == 3);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task A_transaction_whose_marker_is_lost_is_aborted(bool isStillOpen, int aborts)
    {
        Add(1, Producer);
        End(ControlRecordType.Commit);
        Log.Corrupt(1);
        if (isStillOpen)
        {
            Log.OpenTransactions.Add(Producer);
        }

        await LoadAsync();

        Assert.Equal(Enumerable.Repeat((Producer, false), aborts), _fixture.Shard.Ended);
    }

    [Fact]
    public async Task A_later_commit_does_not_include_records_whose_abort_is_lost()
    {
        Add(1, Producer);
        End(ControlRecordType.Abort);
        Add(2, Producer);
        End(ControlRecordType.Commit);
        Log.Corrupt(1);

        await LoadAsync();

        Assert.Equal([(Producer, false), (Producer, true)], _fixture.Shard.Ended);
    }

    private Task LoadAsync()
    {
        _fixture.Runtime.StartServing(0, Log);
        return _fixture.Until(ErrorCode.None);
    }

    private Task AdvanceUntilAsync(Func<bool> condition) => Eventually.True(() =>
    {
        _fixture.Time.Advance(RuntimeOptions.Retries.After(1));
        return condition();
    });

    private void End(ControlRecordType type) => Log.Add(new EndTransactionMarker(type, 0).ToBatch(0, Producer, 0));

    private void Add(int amount, long? producerId = null)
    {
        using RecordBatchBuilder builder = producerId is { } id ? new() { ProducerId = id, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true } : new();
        byte[] key = [0, (byte)CounterRecord.Kind, (byte)(amount >> 24), (byte)(amount >> 16), (byte)(amount >> 8), (byte)amount];
        builder.Append(0, key, null);
        Log.Add(builder.Build());
    }
}
