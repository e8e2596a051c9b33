using System.Collections.Concurrent;
using Compat.Client.Peers;
using Compat.Replication.Following;
using Compat.Replication.Tests.Partitions;
using Compat.Replication.Tests.Peers;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Following;

public sealed class RefusedFetchTests
{
    [Theory]
    [InlineData(ErrorCode.InvalidRequest, "leader:9093 returned InvalidRequest")]
    [InlineData(ErrorCode.None, "Paused fetching t-0: NotLeaderOrFollower")]
    public async Task A_refused_fetch_is_retried_with_a_backoff_and_logged_once(ErrorCode error, string line)
    {
        using var fixture = new PartitionFixture();
        var logger = new ListLogger<FollowerFetchers>();
        var arrivals = new ConcurrentQueue<DateTimeOffset>();
        var network = new SimulatedNetwork(fixture.Time);
        network.Serve("leader", 9093).On<FetchRequest, FetchResponse>((_, _) =>
        {
            arrivals.Enqueue(fixture.Time.GetUtcNow());
            return ValueTask.FromResult(new FetchResponse
            {
                ErrorCode = error,
                Responses = [new() { TopicId = Id(1), Partitions = [new() { ErrorCode = ErrorCode.NotLeaderOrFollower }] }],
            });
        });
        await using var fetchers = new FollowerFetchers(
            new ReplicaFetchOptions { BrokerId = 1 },
            network.From("follower"),
            _ => new BrokerEndpoint("PLAINTEXT", "leader", 9093, 0),
            () => 10,
            fixture.Time,
            logger);
        fixture.Registry.AddListener(fetchers);

        fixture.Apply([Broker(1), Broker(2), .. TopicOf("t", Id(1), 1, 2, 1)]);
        await Eventually.True(() => arrivals.Count > 15, fixture.Time, TimeSpan.FromMilliseconds(50));

        Assert.True(arrivals.ElementAt(15) - arrivals.First() >= TimeSpan.FromSeconds(5));
        Assert.Single(logger.Lines, each => each.Contains(line, StringComparison.Ordinal));
    }
}
