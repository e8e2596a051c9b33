using Compat.Client.Peers;
using Compat.Log;
using Compat.Replication.Following;
using Compat.Replication.Tests.Partitions;
using Compat.Replication.Tests.Peers;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging.Abstractions;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Following;

public sealed class OutOfRangeTests
{
    private const long LeaderStartOffset = 5;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_follower_that_missed_deleted_records_continues_with_the_producers_that_its_leader_reports(bool describesProducers)
    {
        using var fixture = new PartitionFixture();
        var network = new SimulatedNetwork(fixture.Time);
        var resumedAt = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
        SimulatedNode leader = network.Serve("leader", 9092);
        leader.On<FetchRequest, FetchResponse>((request, _) =>
        {
            long offset = request.Topics[0].Partitions[0].FetchOffset;
            if (offset > 0)
            {
                resumedAt.TrySetResult(offset);
            }

            return new(new FetchResponse { Responses = [new() { TopicId = Id(1), Partitions = [new() { ErrorCode = ErrorCode.OffsetOutOfRange }] }] });
        });
        leader.On<ListOffsetsRequest, ListOffsetsResponse>((_, _) =>
            new(new ListOffsetsResponse { Topics = [new() { Name = "t", Partitions = [new() { Offset = LeaderStartOffset }] }] }));
        if (describesProducers)
        {
            var producer = new DescribeProducersResponse.ProducerState { ProducerId = 9, LastSequence = 4, DeletedSequence = 4, CurrentTxnStartOffset = -1 };
            leader.On<DescribeProducersRequest, DescribeProducersResponse>((_, _) =>
                new(new DescribeProducersResponse { Topics = [new() { Name = "t", Partitions = [new() { ActiveProducers = [producer] }] }] }));
        }

        await using var fetchers = new FollowerFetchers(
            new ReplicaFetchOptions { BrokerId = 1 }, network.From("follower"), _ => new BrokerEndpoint("PLAINTEXT", "leader", 9092, 0), () => 10,
            fixture.Time, NullLogger<FollowerFetchers>.Instance);
        fixture.Registry.AddListener(fetchers);
        fixture.Flushes.Intercept = work => work();

        fixture.Apply([Broker(1), Broker(2), .. TopicOf("t", Id(1), 1, 2, 1)]);

        Assert.Equal(LeaderStartOffset, await resumedAt.Task.WaitAsync(Eventually.Patience));
        ProducerDescription? known = fixture["t", 0].Log.FindProducer(9);
        Assert.Equal(describesProducers ? 4 : null, known?.LastSequence);
    }
}
