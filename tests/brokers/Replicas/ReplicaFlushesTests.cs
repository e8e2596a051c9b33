using Compat.Brokers.Hosting;
using Compat.Brokers.Peers;
using Compat.Brokers.Tests.Quorum;
using Compat.Brokers.Tests.Transport;
using Compat.Client.Peers;
using Compat.Log.Cleaning;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Brokers.Tests.Replicas;

/// <summary>A compaction waits for replicas that do not confirm their flush.</summary>
public sealed class ReplicaFlushesTests : IAsyncDisposable
{
    private const string Topic = "prices";
    private const int InSync = 1;
    private const int OutOfSync = 4;

    private readonly QuorumCluster _cluster = new(voters: 3);

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_replica_in_sync_waits_one_minute_for_the_others()
    {
        FlushHold hold = await HoldCompactionAsync();

        await AskAsync(InSync, PeerFailure.TimedOut, hold, waited: TimeSpan.FromSeconds(59));
        Assert.NotNull(hold.Awaited);

        await AskAsync(InSync, PeerFailure.TimedOut, hold, waited: TimeSpan.FromSeconds(60));
        Assert.Null(hold.Awaited);
    }

    [Fact]
    public async Task A_replica_out_of_sync_waits_without_a_limit()
    {
        FlushHold hold = await HoldCompactionAsync();

        await AskAsync(OutOfSync, PeerFailure.TimedOut, hold, waited: TimeSpan.FromDays(1));

        Assert.NotNull(hold.Awaited);
    }

    [Fact]
    public async Task A_replica_does_not_wait_for_a_release_that_lacks_the_request()
    {
        FlushHold hold = await HoldCompactionAsync();

        await AskAsync(InSync, PeerFailure.UnsupportedVersion, hold, waited: TimeSpan.Zero);

        Assert.Null(hold.Awaited);
    }

    private async Task<FlushHold> HoldCompactionAsync()
    {
        await _cluster.StartAllAsync();
        BrokerParts broker = _cluster.Running[InSync].Parts;
        await Eventually.True(() => broker.Image.Cluster.Brokers.Values.Count(each => !each.Fenced) == 3);

        // Its cleaner would ask the real replicas, and they would confirm.
        broker.Logs.Cleaner.Dispose();
        using SocketClient client = await _cluster.ConnectAsync(InSync);
        var topic = new CreateTopicsRequest.CreatableTopic
        {
            Name = Topic,
            NumPartitions = 1,
            ReplicationFactor = 3,
            Configs = [new() { Name = "cleanup.policy", Value = "compact" }],
        };
        await client.AskAsync<CreateTopicsRequest, CreateTopicsResponse>(new() { TimeoutMs = 30_000, Topics = [topic] }, 7);
        Partition? partition = null;
        await Eventually.True(() => broker.Partitions.TryGet(Topic, 0, out partition) && partition.Registration.Isr.Length == 3);
        partition!.Log.ReplicaFlushes.Request();
        return partition.Log.ReplicaFlushes;
    }

    private async Task AskAsync(int nodeId, PeerFailure failure, FlushHold hold, TimeSpan waited)
    {
        BrokerParts broker = _cluster.Running[InSync].Parts;
        var time = new StoppedClock(hold.Awaited!.Timestamp + ((long)waited.TotalSeconds * _cluster.Time.TimestampFrequency), _cluster.Time.TimestampFrequency);
        await using var directory = new PeerDirectory(nodeId, "PLAINTEXT", () => broker.Image, new FailingPeers(failure), time) { Version = "test" };
        await using var compaction = new ReplicaCompaction(
            nodeId, broker.Partitions, broker.Logs.Cleaner, directory, time, NullLogger<ReplicaCompaction>.Instance);
        await compaction.AskAsync();
    }

    private sealed class StoppedClock(long timestamp, long frequency) : TimeProvider
    {
        public override long TimestampFrequency => frequency;

        public override long GetTimestamp() => timestamp;
    }

    private sealed class FailingPeers(PeerFailure failure) : IPeers
    {
        public IPeerConnection Open(BrokerEndpoint endpoint, IPeerObserver? observer = null) => new FailingPeer(endpoint, failure);
    }

    /// <summary>A broker that announces private APIs, and fails every other request.</summary>
    private sealed class FailingPeer(BrokerEndpoint endpoint, PeerFailure failure) : IPeerConnection
    {
        public BrokerEndpoint Endpoint => endpoint;

        public bool IsConnected => true;

        public ValueTask<PeerResult<TResponse>> SendAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation = default)
            where TResponse : class, IWireMessage<TResponse> =>
            ValueTask.FromResult(new ApiVersionsResponse { PrivateApis = [new()] } is TResponse versions
                ? PeerResult<TResponse>.Of(versions, version: 3)
                : PeerResult<TResponse>.Failed(failure, "scripted"));

        public ValueTask DisposeAsync() => default;
    }
}
