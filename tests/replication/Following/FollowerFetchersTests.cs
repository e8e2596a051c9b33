using System.Threading.Channels;
using Compat.Client.Peers;
using Compat.Replication.Following;
using Compat.Replication.Tests.Partitions;
using Compat.Replication.Tests.Peers;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging.Abstractions;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Following;

public sealed class FollowerFetchersTests : IAsyncDisposable
{
    private readonly PartitionFixture _fixture = new();
    private readonly Channel<FetchRequest> _asked = Channel.CreateUnbounded<FetchRequest>();
    private readonly Channel<FetchResponse> _answers = Channel.CreateUnbounded<FetchResponse>();
    private readonly HashSet<(int Partition, int Epoch)> _followed = [];
    private readonly FollowerFetchers _fetchers;

    public FollowerFetchersTests()
    {
        var network = new SimulatedNetwork(_fixture.Time);
        network.Serve("leader", 9092).On<FetchRequest, FetchResponse>(async (request, _) =>
        {
            await _asked.Writer.WriteAsync(request);
            return await _answers.Reader.ReadAsync();
        });
        _fetchers = new FollowerFetchers(
            new ReplicaFetchOptions { BrokerId = 1 },
            network.From("follower"),
            _ => new BrokerEndpoint("PLAINTEXT", "leader", 9092, 0),
            () => 10,
            _fixture.Time,
            NullLogger<FollowerFetchers>.Instance);
        _fixture.Registry.AddListener(_fetchers);
    }

    [Fact]
    public async Task A_partition_whose_log_has_failed_is_followed_no_more_not_even_in_another_epoch()
    {
        _fixture.Apply([Broker(1), Broker(2), .. TopicOf("t", Id(1), 2, 2, 1)]);
        await FollowsAsync((0, 0), (1, 0));

        _fixture["t", 0].Log.Abandon();
        _fetchers.ReleaseFailed();
        await FollowsAsync((1, 0));

        _fixture.Apply(Enumerable.Range(0, 2).Select(index => Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = index, Leader = 2 }, 2)));
        await FollowsAsync((1, 1));
    }

    [Fact]
    public async Task A_partition_that_changes_fetchers_to_catch_up_gets_each_record_once()
    {
        const int LeaderEndOffset = 15;
        _fixture.Apply([Broker(1), Broker(2), .. TopicOf("t", Id(1), 1, 2, 1)]);
        List<int> limits = [];

        for (int offset = 0; offset <= LeaderEndOffset; offset++)
        {
            FetchRequest request = await _asked.Reader.ReadAsync().AsTask().WaitAsync(Eventually.Patience);
            Assert.Equal(offset, request.Topics[0].Partitions[0].FetchOffset);
            limits.Add(request.MaxBytes);
            FetchResponse.PartitionData data = new() { Records = PartitionFixture.BatchAt(offset), HighWatermark = LeaderEndOffset };
            await _answers.Writer.WriteAsync(new FetchResponse { Responses = [new() { TopicId = Id(1), Partitions = [data] }] });
        }

        // The fetcher for lagging partitions requests less.
        Assert.True(limits[^2] < limits[0]);
        Assert.Equal(limits[0], limits[^1]);
    }

    public async ValueTask DisposeAsync()
    {
        await _fetchers.DisposeAsync();
        _fixture.Dispose();
    }

    /// <summary>
    /// Sees that exactly these partitions are asked for, in these leader epochs. Each request says what has changed since the one before, and the
    /// first ones may have been made before everything had.
    /// </summary>
    private async Task FollowsAsync(params (int Partition, int Epoch)[] expected)
    {
        for (int requests = 0; requests < 10 && !_followed.Order().SequenceEqual(expected); requests++)
        {
            FetchRequest request = await _asked.Reader.ReadAsync();
            HashSet<int> forgotten = [.. request.ForgottenTopicsData.SelectMany(topic => topic.Partitions)];
            (int Partition, int Epoch)[] named = [.. request.Topics.SelectMany(topic => topic.Partitions).Select(partition => (partition.Partition, partition.CurrentLeaderEpoch))];
            _followed.RemoveWhere(each => forgotten.Contains(each.Partition) || named.Any(other => other.Partition == each.Partition));
            _followed.UnionWith(named);
            await _answers.Writer.WriteAsync(new FetchResponse { SessionId = 7 });
        }

        Assert.Equal(expected, _followed.Order());
    }
}
