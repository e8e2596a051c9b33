using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Tests;

public class PeerChannelTests
{
    private static readonly PeerRequest<ApiVersionsResponse> Request = PeerRequest.Of(new ApiVersionsRequest(), TimeSpan.FromSeconds(1));
    private static readonly BrokerEndpoint Here = new("PLAINTEXT", "here", 9092, 0);
    private static readonly BrokerEndpoint There = new("PLAINTEXT", "there", 9092, 0);

    private readonly RecordedPeers _peers = new();
    private BrokerEndpoint? _address;

    [Fact]
    public async Task A_node_that_moves_gets_a_new_connection_and_the_former_is_closed()
    {
        await using PeerChannel channel = NewChannel();
        Assert.Equal((PeerFailure.Unreachable, "its address is not known"), await AskAsync(channel));
        _address = Here;
        await AskAsync(channel);
        await AskAsync(channel);
        _address = There;
        await AskAsync(channel);
        Assert.Equal([(Here, true), (There, false)], _peers.Opened.Select(connection => (connection.Endpoint, connection.IsDisposed)));
        Assert.Same(_peers.Opened[1], channel.Connection);
    }

    [Fact]
    public async Task A_node_whose_address_is_forgotten_for_a_while_keeps_its_connection()
    {
        _address = Here;
        await using PeerChannel channel = NewChannel();
        await AskAsync(channel);
        _address = null;
        Assert.Equal(PeerFailure.Unreachable, (await AskAsync(channel)).Failure);
        _address = Here;
        Assert.Equal(PeerFailure.None, (await AskAsync(channel)).Failure);
        Assert.False(Assert.Single(_peers.Opened).IsDisposed);
    }

    [Fact]
    public async Task A_request_that_has_seen_the_former_address_does_not_take_the_new_connection_away()
    {
        _address = Here;
        Thread? next = null;
        PeerChannel channel = null!;
        channel = new PeerChannel(_peers, FindEndpoint, "its address is not known");

        await AskAsync(channel);

        next!.Join();
        Assert.Equal(There, channel.Connection!.Endpoint);

        // The node moves while the first request looks for it, and the next one gets as far as it can.
        BrokerEndpoint? FindEndpoint()
        {
            BrokerEndpoint? seen = _address;
            if (next is null)
            {
                _address = There;
                next = new Thread(() => _ = AskAsync(channel));
                next.Start();
                SpinWait.SpinUntil(() => next.ThreadState is ThreadState.Stopped or ThreadState.WaitSleepJoin);
            }
            return seen;
        }
    }

    [Fact]
    public async Task No_connection_is_opened_after_the_end()
    {
        _address = Here;
        PeerChannel channel = NewChannel();
        await AskAsync(channel);
        await channel.DisposeAsync();
        Assert.Equal(PeerFailure.Unreachable, (await AskAsync(channel)).Failure);
        Assert.True(Assert.Single(_peers.Opened).IsDisposed);

        var brokers = new BrokerChannels(_peers, _ => _address);
        await brokers.SendAsync(1, Request);
        await brokers.DisposeAsync();
        Assert.Equal(PeerFailure.Closed, (await brokers.SendAsync(2, Request)).Failure);
        Assert.Equal(2, _peers.Opened.Count);
        Assert.All(_peers.Opened, connection => Assert.True(connection.IsDisposed));
    }

    private PeerChannel NewChannel() => new(_peers, () => _address, "its address is not known");

    private static async Task<(PeerFailure Failure, string? Reason)> AskAsync(PeerChannel channel)
    {
        using PeerResult<ApiVersionsResponse> answer = await channel.SendAsync(Request, CancellationToken.None);
        return (answer.Failure, answer.Reason);
    }

    private sealed class RecordedPeers : IPeers
    {
        public List<RecordedConnection> Opened { get; } = [];

        public IPeerConnection Open(BrokerEndpoint endpoint, IPeerObserver? observer = null)
        {
            Opened.Add(new RecordedConnection(endpoint));
            return Opened[^1];
        }
    }

    private sealed class RecordedConnection(BrokerEndpoint endpoint) : IPeerConnection
    {
        public BrokerEndpoint Endpoint => endpoint;

        public bool IsConnected => !IsDisposed;

        public bool IsDisposed { get; private set; }

        public ValueTask<PeerResult<TResponse>> SendAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation = default)
            where TResponse : class, IWireMessage<TResponse> =>
            new(PeerResult<TResponse>.Of((TResponse)(object)new ApiVersionsResponse(), request.MaxVersion));

        public ValueTask DisposeAsync()
        {
            IsDisposed = true;
            return default;
        }
    }
}
