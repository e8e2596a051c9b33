using Compat.Client.Peers;
using Compat.Platform.Network;
using Compat.Security;
using Compat.Security.Sasl;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Client.Tests;

/// <summary>A connection to a node that is old, fails, throttles or ends sessions.</summary>
public sealed class ForeignPeerTests
{
    // Three requests for the login, two for the versions, and the caller's.
    private const int FirstRequests = 6;

    private readonly FakeTimeProvider _time = new();
    private readonly List<TimeSpan> _throttles = [];

    public static MatrixTheoryData<int, string> Faults => new(Enumerable.Range(1, FirstRequests), ["close", "half", "malformed", "length"]);

    public static TheoryData<int> Steps => [.. Enumerable.Range(1, FirstRequests)];

    [Theory]
    [MemberData(nameof(Faults))]
    public async Task SendAsync_fails_without_a_timeout_at_any_step_and_then_reconnects(int step, string fault)
    {
        await using IPeerConnection connection = Open(new ScriptedPeer { FailsAt = step, Fault = fault });

        Assert.False((await AskAsync(connection)).IsAnswered);

        await Eventually.True(() => !connection.IsConnected);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Null((await AskAsync(connection)).Reason);
    }

    [Theory]
    [MemberData(nameof(Steps))]
    public async Task DisposeAsync_ends_the_wait_for_a_silent_node_at_any_step(int step)
    {
        var peer = new ScriptedPeer { FailsAt = step, Fault = "silence" };
        IPeerConnection connection = Open(peer);
        Task<PeerResult<ListGroupsResponse>> waiting = AskAsync(connection);
        await Eventually.True(() => peer.Requests.Count == step);

        await connection.DisposeAsync().AsTask().WaitAsync(Eventually.Patience);

        Assert.False((await waiting).IsAnswered);
    }

    [Fact]
    public async Task SendAsync_waits_for_a_throttle_that_is_longer_than_its_timeout()
    {
        var peer = new ScriptedPeer { ThrottleMs = 100_000 };
        await using IPeerConnection connection = Open(peer);
        await AskAsync(connection);
        peer.ThrottleMs = 0;

        Task<PeerResult<ListGroupsResponse>> held = AskAsync(connection);
        _time.Advance(TimeSpan.FromSeconds(99));
        Assert.Equal(FirstRequests, peer.Requests.Count);
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Null((await held).Reason);
        Assert.Equal([TimeSpan.FromSeconds(100)], _throttles);
    }

    [Fact]
    public async Task SendAsync_after_the_end_of_a_session_follows_a_new_login_on_the_same_connection()
    {
        var peer = new ScriptedPeer { SessionMs = 4000 };
        await using IPeerConnection connection = Open(peer);
        await AskAsync(connection);

        _time.Advance(TimeSpan.FromSeconds(5));

        Assert.Null((await AskAsync(connection)).Reason);
        Assert.Equal([ApiKey.SaslHandshake, ApiKey.SaslAuthenticate, ApiKey.ListGroups], peer.Requests.Skip(FirstRequests));
    }

    [Fact]
    public async Task DisposeAsync_fails_the_requests_that_wait_for_a_reauthentication()
    {
        var peer = new ScriptedPeer { SessionMs = 4000, FailsAt = FirstRequests + 2, Fault = "silence" };
        IPeerConnection connection = Open(peer);
        await AskAsync(connection);
        _time.Advance(TimeSpan.FromSeconds(3.5));
        await Eventually.True(() => peer.Requests.Count == peer.FailsAt);
        Task<PeerResult<ListGroupsResponse>[]> held = Task.WhenAll(AskAsync(connection), AskAsync(connection));

        await connection.DisposeAsync();

        Assert.All(await held, answer => Assert.Equal(PeerFailure.Disconnected, answer.Failure));
    }

    private static Task<PeerResult<ListGroupsResponse>> AskAsync(IPeerConnection connection) =>
        connection.SendAsync(PeerRequest.Of(new ListGroupsRequest(), TimeSpan.FromSeconds(30))).AsTask().WaitAsync(Eventually.Patience);

    private IPeerConnection Open(IChannelDialer peer)
    {
        var dialer = new SecuredDialer(peer, tls: null, new SaslClient(new OwnLogin("PLAIN", "alice", "secret"), "c").LogInAsync);
        var options = new PeerOptions { ClientId = "c", SoftwareVersion = "1", OnThrottled = (_, pause) => _throttles.Add(pause) };
        return new PeerNetwork(dialer, options, _time).Open(new BrokerEndpoint("", "node", 1, 0), null);
    }
}
