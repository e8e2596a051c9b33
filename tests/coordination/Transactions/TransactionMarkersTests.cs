using System.Collections.Concurrent;
using Compat.Client.Peers;
using Compat.Coordination.Transactions;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Coordination.Tests.Transactions;

public class TransactionMarkersTests
{
    /// <summary>A shard that is loaded again writes a marker that the one before it still has in the queue.</summary>
    [Fact]
    public async Task A_marker_may_be_in_a_request_twice()
    {
        var metadata = new TestMetadata();
        metadata.Set("orders", new Uuid(1, 1), 1);
        var peer = new Leader();
        await using var brokers = new BrokerChannels(peer, _ => peer.Endpoint);
        var markers = new TransactionMarkers(
            2, metadata.Loader, (_, _, _) => throw new InvalidOperationException("broker 1 leads"), brokers, TimeSpan.FromSeconds(30), TimeProvider.System, NullLogger.Instance);
        var end = new TransactionEnd(7, 0, 3, IsCommitted: true, TransactionVersion: 0);
        Task[] written = [.. Enumerable.Range(0, 3).Select(_ => markers.WriteAsync(end, [new("orders", 0)], _ => { }, CancellationToken.None))];
        peer.Answers.SetResult();
        await Task.WhenAll(written).WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Equal([1, 2], peer.Markers);
    }

    [Fact]
    public async Task A_partition_without_a_leader_is_waited_for_and_one_that_is_deleted_needs_no_marker()
    {
        var metadata = new TestMetadata();
        metadata.Set("orders", new Uuid(1, 1), 1, leader: 2);
        metadata.Set("waits", new Uuid(2, 2), 1, leader: -1);
        metadata.Set("goes", new Uuid(3, 3), 1, leader: -1);
        var time = new FakeTimeProvider();
        var peer = new Leader();
        await using var brokers = new BrokerChannels(peer, _ => peer.Endpoint);
        var written = new ConcurrentQueue<TopicPartition>();
        var reported = new ConcurrentQueue<TopicPartition>();
        var markers = new TransactionMarkers(2, metadata.Loader, WriteAsync, brokers, TimeSpan.FromSeconds(30), time, NullLogger.Instance);
        Task all = markers.WriteAsync(
            new TransactionEnd(7, 0, 3, IsCommitted: true, TransactionVersion: 0), [new("orders", 0), new("waits", 0), new("goes", 0)], reported.Enqueue, CancellationToken.None);

        // The first attempt finds the device full.
        await Eventually.True(() => written.Count == 2, time, TimeSpan.FromSeconds(1));
        await Eventually.True(() => markers.WithoutLeader == 2);
        metadata.Delete(new Uuid(3, 3));
        await Eventually.True(() => markers.WithoutLeader == 1, time, TimeSpan.FromSeconds(1));
        Assert.False(all.IsCompleted);
        Assert.Equal("orders", Assert.Single(reported).Topic);
        metadata.Set("waits", new Uuid(2, 2), 1, leaderEpoch: 1, leader: 2);
        await Eventually.True(() => all.IsCompleted, time, TimeSpan.FromSeconds(1));
        Assert.Equal(["orders", "orders", "waits"], written.Select(partition => partition.Topic));
        Assert.Equal(0, markers.WithoutLeader);

        Task<ErrorCode> WriteAsync(TopicPartition partition, TransactionEnd end, CancellationToken cancellation)
        {
            written.Enqueue(partition);
            return Task.FromResult(written.Count == 1 ? ErrorCode.KafkaStorageError : ErrorCode.None);
        }
    }

    [Theory]
    [InlineData(ErrorCode.None)]
    [InlineData(ErrorCode.InvalidProducerEpoch)]
    public async Task A_marker_is_repeated_until_the_leader_confirms_the_end(ErrorCode confirmation)
    {
        var metadata = new TestMetadata();
        metadata.Set("orders", new Uuid(1, 1), 1);
        var confirmed = new WriteTxnMarkersResponse
        {
            Markers = [new() { ProducerId = 7, Topics = [new() { Name = "orders", Partitions = [new() { ErrorCode = confirmation }] }] }],
        };
        var responses = new Queue<WriteTxnMarkersResponse?>([null, new WriteTxnMarkersResponse(), confirmed]);
        await using var leader = new ScriptedBroker();
        leader.OnRequest = () =>
        {
            leader.Response = responses.Dequeue();
            return Task.CompletedTask;
        };
        await using BrokerChannels brokers = leader.OpenChannels();
        var time = new FakeTimeProvider();
        var markers = new TransactionMarkers(
            2, metadata.Loader, (_, _, _) => throw new InvalidOperationException("broker 1 leads"), brokers, Eventually.Patience, time, NullLogger.Instance);

        Task written = markers.WriteAsync(new TransactionEnd(7, 0, 3, IsCommitted: true, TransactionVersion: 0), [new("orders", 0)], _ => { }, CancellationToken.None);
        await Eventually.True(() => written.IsCompleted, time, TimeSpan.FromSeconds(1));
        await written;

        Assert.Empty(responses);
    }

    private sealed class Leader : IPeers, IPeerConnection
    {
        public BrokerEndpoint Endpoint { get; } = new("PLAINTEXT", "one", 9092, 0);

        public bool IsConnected => true;

        public TaskCompletionSource Answers { get; } = new();

        public List<int> Markers { get; } = [];

        public IPeerConnection Open(BrokerEndpoint endpoint, IPeerObserver? observer = null) => this;

        public async ValueTask<PeerResult<TResponse>> SendAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation = default)
            where TResponse : class, IWireMessage<TResponse>
        {
            var asked = (WriteTxnMarkersRequest)(object)request.Build(request.MaxVersion);
            Markers.Add(asked.Markers.Count);
            await Answers.Task;
            var response = new WriteTxnMarkersResponse
            {
                Markers = [.. asked.Markers.Select(marker => new WriteTxnMarkersResponse.WritableTxnMarkerResult
                {
                    ProducerId = marker.ProducerId,
                    Topics = [new() { Name = "orders", Partitions = [new() { PartitionIndex = 0 }] }],
                })],
            };
            return PeerResult<TResponse>.Of((TResponse)(object)response, request.MaxVersion);
        }

        public ValueTask DisposeAsync() => default;
    }
}
