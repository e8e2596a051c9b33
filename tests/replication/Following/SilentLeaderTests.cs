using System.Collections.Concurrent;
using Compat.Client.Peers;
using Compat.Replication.Following;
using Compat.Replication.Tests.Partitions;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Following;

public sealed class SilentLeaderTests
{
    [Fact]
    public async Task A_slow_leader_gets_more_time_and_its_connection_closes_with_its_last_partition()
    {
        using var fixture = new PartitionFixture();
        await using var leader = new SilentLeader();
        await using var fetchers = new FollowerFetchers(
            new ReplicaFetchOptions { BrokerId = 1 }, leader, _ => leader.Endpoint, () => 10, fixture.Time, NullLogger<FollowerFetchers>.Instance);
        fixture.Registry.AddListener(fetchers);

        fixture.Apply([Broker(1), Broker(2), .. TopicOf("t", Id(1), 1, 2, 1)]);

        await Eventually.True(() => leader.Limits.Count >= 2, fixture.Time, TimeSpan.FromMilliseconds(10));
        Assert.Equal(2 * leader.Limits.First(), leader.Limits.ElementAt(1));
        Assert.True(leader.IsConnected);

        fixture.Apply(Remove(Id(1)));

        await Eventually.True(() => !leader.IsConnected);
    }

    private sealed class SilentLeader : IPeers, IPeerConnection
    {
        private volatile bool _isClosed;

        public ConcurrentQueue<TimeSpan?> Limits { get; } = new();

        public BrokerEndpoint Endpoint { get; } = new("PLAINTEXT", "leader", 9092, 0);

        public bool IsConnected => !_isClosed;

        public IPeerConnection Open(BrokerEndpoint endpoint, IPeerObserver? observer) => this;

        public ValueTask<PeerResult<TResponse>> SendAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation)
            where TResponse : class, IWireMessage<TResponse>
        {
            if (request.Key == ApiKey.Fetch)
            {
                Limits.Enqueue(request.MaxSilence);
            }

            return new(PeerResult<TResponse>.Failed(PeerFailure.TimedOut, "no response"));
        }

        public ValueTask DisposeAsync()
        {
            _isClosed = true;
            return default;
        }
    }
}
