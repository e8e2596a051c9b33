using System.Buffers;
using Compat.Coordination.Transactions;
using Compat.Log.Configuration;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Coordination.Tests.Transactions;

/// <summary>What proves the commit of an open transaction that release 0.11.0 has logged. <c>InterruptedCommitTests</c> has real directories.</summary>
public sealed class CommitMigrationTests : IDisposable
{
    private const short NewProtocol = TransactionState.EpochBumpVersion;

    private static readonly InitProducerIdResponse Producer = new() { ProducerId = 7, ProducerEpoch = 3 };

    private readonly TransactionFixture _fixture = new(LogConfig.Default);

    public CommitMigrationTests()
    {
        _fixture.Metadata.SetTransactionVersion(NewProtocol);
        _fixture.Replicas!.Append(Orders, Producer);
    }

    private Partition Orders => _fixture.Replicas!.Find(new("orders", 0))!;

    public void Dispose() => _fixture.Dispose();

    [Theory]
    [InlineData(0, false)]
    [InlineData(0, true)]
    [InlineData(NewProtocol, false)]
    [InlineData(NewProtocol, true)]
    public async Task A_commit_marker_is_repeated_in_all_partitions_even_if_it_was_deleted(short protocol, bool isDeleted)
    {
        short epoch = (short)(Producer.ProducerEpoch + (protocol == NewProtocol ? 1 : 0));
        Assert.Equal(ErrorCode.None, Orders.EndTransaction(new TransactionEnd(Producer.ProducerId, epoch, 0, IsCommitted: true, protocol)).ErrorCode);
        Orders.DeleteRecordsBefore(isDeleted ? Orders.Log.LogEndOffset : 0);

        await LoadOpenTransactionAsync([0, 0], protocol);

        await _fixture.UntilStateAsync("CompleteCommit");
        (TransactionEnd end, TopicPartition[] partitions) = Assert.Single(_fixture.Markers.Written);
        Assert.Equal((true, epoch, 2), (end.IsCommitted, end.ProducerEpoch, partitions.Length));
    }

    [Theory]
    [InlineData("an abort marker", false, 0, 0, false)]
    [InlineData("a marker below the stored log end", true, 2, 0, false)]
    [InlineData("a deleted marker below the stored log end", true, 2, 0, true)]
    [InlineData("a marker of the previous epoch's transaction", true, 0, NewProtocol, false)]
    public async Task Other_markers_prove_no_commit(string marker, bool commits, long logEnd, short protocol, bool isDeleted)
    {
        _fixture.WriteMarker(Producer, commits);
        _fixture.Replicas!.Append(Orders);
        Orders.DeleteRecordsBefore(isDeleted ? Orders.Log.LogEndOffset : 0);

        await LoadOpenTransactionAsync([logEnd, 0], protocol);

        Assert.True((await _fixture.Describe()).TransactionState == "Ongoing", $"{marker} has committed the transaction");
    }

    [Fact]
    public async Task A_commit_marker_before_open_records_proves_no_commit()
    {
        _fixture.WriteMarker(Producer, commits: true);
        _fixture.Replicas!.Append(Orders, Producer, sequence: 1);

        await LoadOpenTransactionAsync([0, 0]);

        Assert.Equal("Ongoing", (await _fixture.Describe()).TransactionState);
    }

    [Fact]
    public async Task Deleted_records_of_the_open_transaction_prove_no_commit()
    {
        Orders.DeleteRecordsBefore(Orders.Log.LogEndOffset);

        await LoadOpenTransactionAsync([0, 0]);

        Assert.Equal((1, "Ongoing"), (Orders.Log.LogStartOffset, (await _fixture.Describe()).TransactionState));
    }

    [Fact]
    public async Task The_migration_runs_once_and_the_markers_of_its_result_prove_nothing()
    {
        await LoadOpenTransactionAsync([0, 0]);
        long end = _fixture.Log.EndOffset;
        _fixture.WriteMarker(Producer, commits: true);

        await _fixture.RestartAsync();

        Assert.Equal(("Ongoing", end), ((await _fixture.Describe()).TransactionState, _fixture.Log.EndOffset));
    }

    [Fact]
    public async Task The_coordinator_waits_while_a_partition_that_may_have_the_only_marker_is_offline()
    {
        _fixture.WriteMarker(Producer, commits: true);
        Orders.Log.Close();
        _ = LoadOpenTransactionAsync([0, 0]);
        await Eventually.True(() => _fixture.Logger.Lines.Any(line => line.Contains("loading failed", StringComparison.Ordinal)));
        Assert.Equal(ErrorCode.CoordinatorLoadInProgress, (await _fixture.Init()).ErrorCode);

        _fixture.Metadata.Delete(Orders.TopicId);

        await Eventually.True(() => _fixture.Coordinator.IsLoaded, _fixture.Time, TimeSpan.FromMilliseconds(100));
    }

    private static byte[] Encode<T>(T message, short version)
        where T : IWireMessage<T>
    {
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(bytes);
        writer.WriteInt16(version);
        message.Write(ref writer, version);
        writer.Flush();
        return bytes.WrittenSpan.ToArray();
    }

    private Task LoadOpenTransactionAsync(List<long> logEnds, short protocol = 0)
    {
        long nowMs = _fixture.Time.GetUtcNow().ToUnixTimeMilliseconds();
        var open = new TransactionLogValue
        {
            ProducerId = Producer.ProducerId,
            ProducerEpoch = Producer.ProducerEpoch,
            TransactionTimeoutMs = TransactionFixture.TimeoutMs,
            TransactionStatus = (sbyte)TransactionStatus.Ongoing,
            TransactionPartitions = [new() { Topic = "orders", PartitionIds = [0, 1] }],
            TransactionStartTimestampMs = nowMs,
            TransactionLastUpdateTimestampMs = nowMs,
            ClientTransactionVersion = protocol,
            LogEndOffsets = logEnds,
        };
        using var builder = new RecordBatchBuilder();
        builder.Append(nowMs, Encode(new TransactionLogKey { TransactionalId = TransactionFixture.Id }, 0), Encode(open, 1));
        _fixture.Log.Add(builder.Build());
        return _fixture.RestartAsync();
    }
}
