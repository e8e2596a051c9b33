using System.Buffers;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using Compat.Client.Peers;
using Compat.Replication.Controller;
using Compat.Replication.Partitions;
using Compat.Replication.Tests.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Replication.Tests.Partitions;

/// <summary>What a leader asks the controller for, as it goes over the wire: a controller in the same process never sees that.</summary>
public sealed class IsrKeeperTests : IDisposable
{
    private readonly PartitionFixture _fixture = new();

    [Theory]
    [InlineData(2, "1,2", "")]
    [InlineData(3, "", "1@7,2@8")]
    public void A_proposal_can_be_sent_in_every_version(short version, string ids, string idsWithEpochs)
    {
        _fixture.Apply(Records.TopicOf("t", Records.Id(1), 1, 1, 2));
        Partition partition = _fixture.Registry.All.Single();
        ImmutableArray<IsrMember> isr = [new(1, 7), new(2, 8)];

        AlterPartitionRequest request = IsrKeeper.Describe([new IsrProposal(partition, isr, LeaderEpoch: 4, PartitionEpoch: 5)], brokerId: 1, brokerEpoch: 7, version);

        AlterPartitionRequest.PartitionData sent = OverTheWire(request, version).Topics.Single().Partitions.Single();
        Assert.Equal((4, 5), (sent.LeaderEpoch, sent.PartitionEpoch));
        Assert.Equal(ids, string.Join(',', sent.NewIsr));
        Assert.Equal(idsWithEpochs, string.Join(',', sent.NewIsrWithEpochs.Select(member => $"{member.BrokerId}@{member.BrokerEpoch}")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_proposal_reaches_the_controller_whatever_went_wrong_before(bool isCancellation)
    {
        _fixture.Apply(Records.TopicOf("t", Records.Id(1), 1, 1, 2));
        var controller = new FailsOnce(isCancellation ? new OperationCanceledException() : new InvalidOperationException("not foreseen"));
        await using var keeper = new IsrKeeper(1, () => 7, () => controller, _fixture.Time, NullLogger<IsrKeeper>.Instance);

        keeper.Submit(new IsrProposal(_fixture.Registry.All.Single(), [new IsrMember(1, 7)], LeaderEpoch: 0, PartitionEpoch: 0));

        await Eventually.True(
            () =>
            {
                _fixture.Time.Advance(TimeSpan.FromMilliseconds(100));
                return controller.IsAsked;
            },
            "the controller is asked again");
    }

    [Fact]
    public async Task A_pending_proposal_is_repeated_with_pauses_while_there_is_no_active_controller()
    {
        _fixture.Apply([Records.Broker(1), Records.Broker(2), .. Records.TopicOf("t", Records.Id(1), 1, 1, 2)]);
        _fixture.Time.Advance(TimeSpan.FromSeconds(31));
        _fixture["t", 0].RemoveLaggards();
        var controller = new InactiveController(_fixture.Time);
        await using var keeper = new IsrKeeper(1, () => 7, () => controller, _fixture.Time, NullLogger<IsrKeeper>.Instance);

        keeper.Submit(Assert.Single(_fixture.IsrChanges.Proposals));

        await Eventually.True(() => controller.Arrivals.Count >= 5, _fixture.Time, TimeSpan.FromMilliseconds(100));
        Assert.Distinct(controller.Arrivals.Take(5));
    }

    public void Dispose() => _fixture.Dispose();

    private static AlterPartitionRequest OverTheWire(AlterPartitionRequest request, short version)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        request.Write(ref writer, version);
        writer.Flush();
        var reader = new WireReader(output.WrittenMemory);
        return AlterPartitionRequest.Read(ref reader, version);
    }

    private sealed class InactiveController(TimeProvider time) : IControllerChannel
    {
        public ConcurrentQueue<DateTimeOffset> Arrivals { get; } = new();

        public ValueTask<PeerResult<TResponse>> SendAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation)
            where TResponse : class, IWireMessage<TResponse>
        {
            cancellation.ThrowIfCancellationRequested();
            Arrivals.Enqueue(time.GetUtcNow());
            object response = new AlterPartitionResponse { ErrorCode = ErrorCode.NotController };
            return new(PeerResult<TResponse>.Of((TResponse)response, request.MaxVersion));
        }
    }

    private sealed class FailsOnce(Exception exception) : IControllerChannel
    {
        private int _requests;

        public bool IsAsked => Volatile.Read(ref _requests) > 1;

        public ValueTask<PeerResult<TResponse>> SendAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation)
            where TResponse : class, IWireMessage<TResponse> => Interlocked.Increment(ref _requests) > 1
                ? new(PeerResult<TResponse>.Of((TResponse)(object)new AlterPartitionResponse { ErrorCode = ErrorCode.NotController }, request.MaxVersion))
                : throw exception;
    }
}
