using Compat.Brokers.Handlers;
using Compat.Brokers.Requests;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Brokers.Transport;
using Compat.Client.Peers;
using Compat.Platform.Processes;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Peers;

public sealed class PeerConnectionTests : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private static readonly BrokerEndpoint Node = new("CONTROLLER", "node", 9093, 0);

    private readonly WatchedTime _time = new();
    private readonly MemoryDialer _dialer = new();
    private readonly ListingObserver _observer = new();
    private readonly IPeerConnection _connection;
    private ConnectionServer? _server;

    public PeerConnectionTests()
    {
        var peers = new PeerNetwork(_dialer, new PeerOptions { ClientId = "1", SoftwareVersion = "1.0" }, _time);
        _connection = peers.Open(Node, _observer);
    }

    public async ValueTask DisposeAsync()
    {
        await _connection.DisposeAsync();
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }
    }

    [Fact]
    public async Task A_request_makes_the_connection_and_is_answered_in_the_highest_common_version()
    {
        Serve(new Groups());
        Assert.False(_connection.IsConnected);
        using PeerResult<ListGroupsResponse> answer = await AskAsync();
        Assert.Equal(PeerFailure.None, answer.Failure);
        Assert.Equal(("group", (short)4), (answer.Response.Groups.Single().GroupId, answer.Version));
        Assert.True(_connection.IsConnected);
        Assert.Equal(["connected"], _observer.Lines);
    }

    [Fact]
    public async Task A_node_that_does_not_know_the_newest_ApiVersions_is_asked_again_in_one_that_it_knows()
    {
        var node = new OlderNode(newestApiVersions: 4);
        _ = node.ServeAsync(_dialer.Listen(Node));
        using PeerResult<ListGroupsResponse> answer = await AskAsync();
        Assert.Equal((PeerFailure.None, null), (answer.Failure, answer.Reason));
        Assert.Equal("group", answer.Response.Groups.Single().GroupId);
        Assert.Equal([ApiCatalog.Get(ApiKey.ApiVersions).LatestStableVersion, 4], node.Asked);
        Assert.Equal(((short)2, (short)4), _connection.Served(ApiKey.ListGroups, 2, 5)!.Value);
        Assert.Null(_connection.Served(ApiKey.ListGroups, 5, 5));
        Assert.Null(_connection.Served(ApiKey.DescribeCluster, 0, 1));
    }

    /// <summary>Who is taken for unreachable may be fenced.</summary>
    [Fact]
    public async Task A_node_that_answers_what_is_of_no_use_is_not_unreachable()
    {
        _ = new OlderNode(newestApiVersions: 5, ErrorCode.InvalidRequest).ServeAsync(_dialer.Listen(Node));
        using PeerResult<ListGroupsResponse> answer = await AskAsync();
        Assert.Equal(PeerFailure.Malformed, answer.Failure);
        Assert.Contains("InvalidRequest", answer.Reason);
    }

    [Fact]
    public async Task Requests_share_one_connection_and_are_answered_in_their_order()
    {
        Serve(new Groups());
        PeerResult<ListGroupsResponse>[] answers = await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => AskAsync()));
        Assert.All(answers, answer => Assert.True(answer.IsAnswered));
        Assert.Equal(1, _dialer.Attempts);
    }

    [Fact]
    public async Task A_request_that_the_peer_does_not_support_is_not_sent()
    {
        Serve(new Groups());
        PeerResult<DescribeClusterResponse> answer = await _connection.SendAsync(PeerRequest.Of(new DescribeClusterRequest(), Timeout));
        Assert.Equal(PeerFailure.UnsupportedVersion, answer.Failure);
        PeerResult<ListGroupsResponse> tooNew = await _connection.SendAsync(
            PeerRequest.From(ApiKey.ListGroups, 5, Timeout, _ => new ListGroupsRequest()));
        Assert.Equal(PeerFailure.UnsupportedVersion, tooNew.Failure);
    }

    [Fact]
    public async Task A_node_that_ends_is_noticed_at_once_and_found_again()
    {
        Serve(new Groups());
        await AskAsync();
        await _server!.DisposeAsync();
        await _observer.WaitForAsync(2);
        Assert.Equal(["connected", "disconnected: it closed the connection"], _observer.Lines);
        Assert.False(_connection.IsConnected);
        Serve(new Groups());
        Assert.True((await AskAsync()).IsAnswered);
    }

    [Fact]
    public async Task A_request_under_way_when_the_connection_breaks_has_an_unknown_outcome()
    {
        var silent = new Groups { IsSilent = true };
        Serve(silent);
        Task<PeerResult<ListGroupsResponse>> asked = AskAsync();
        await silent.Asked.Task;
        await _server!.DisposeAsync();
        Assert.Equal(PeerFailure.Disconnected, (await asked).Failure);
    }

    [Fact]
    public async Task A_node_that_does_not_answer_in_time_is_given_up()
    {
        var silent = new Groups { IsSilent = true };
        Serve(silent);
        Task<PeerResult<ListGroupsResponse>> asked = AskAsync();
        await silent.Asked.Task;
        _time.Advance(Timeout);
        Assert.Equal(PeerFailure.TimedOut, (await asked).Failure);
        Assert.False(_connection.IsConnected);
    }

    [Fact]
    public async Task A_node_that_is_silent_for_too_long_is_given_up_and_nobody_is_told_that_it_ended()
    {
        var silent = new Groups { IsSilent = true };
        Serve(silent);
        Task<PeerResult<ListGroupsResponse>> asked = AskAsync(maxSilence: TimeSpan.FromSeconds(2));
        await silent.Asked.Task;
        await _time.UntilTimersAsync(TimeSpan.FromSeconds(2));
        _time.Advance(TimeSpan.FromSeconds(2));
        await Eventually.True(() => asked.IsCompleted);

        Assert.Equal((PeerFailure.TimedOut, "no answer to ListGroups within 2000 ms"), ((await asked).Failure, (await asked).Reason));
        silent.Release.SetResult();
        Assert.True((await AskAsync()).IsAnswered);
        Assert.Equal(2, _dialer.Attempts);
        Assert.DoesNotContain(_observer.Lines, line => line != "connected");
    }

    [Fact]
    public async Task A_node_from_which_bytes_arrive_is_not_silent()
    {
        var groups = new Groups { IsSilent = true };
        var next = new Clusters();
        Serve(groups, next);
        Task<PeerResult<ListGroupsResponse>> first = AskAsync();
        await groups.Asked.Task;
        Task<PeerResult<DescribeClusterResponse>> second = _connection.SendAsync(
            PeerRequest.Of(new DescribeClusterRequest(), Timeout) with { MaxSilence = TimeSpan.FromSeconds(2) }).AsTask();
        await next.Asked.Task;

        _time.Advance(TimeSpan.FromSeconds(1.9));
        groups.Release.SetResult();
        Assert.True((await first).IsAnswered);
        _time.Advance(TimeSpan.FromSeconds(1.9));
        next.Release.SetResult();
        Assert.True((await second).IsAnswered);
    }

    [Fact]
    public async Task An_attempt_to_connect_that_is_lost_does_not_hold_up_the_next()
    {
        _dialer.Lost = 1;
        Serve(new Groups());
        var patient = new PeerOptions { ClientId = "1", SoftwareVersion = "1.0", ConnectTimeout = TimeSpan.FromDays(1) };
        await using IPeerConnection connection = new PeerNetwork(_dialer, patient, _time).Open(Node, _observer);
        Task<PeerResult<ListGroupsResponse>> asked = connection.SendAsync(PeerRequest.Of(new ListGroupsRequest(), TimeSpan.FromDays(1))).AsTask();
        await Eventually.True(() => _dialer.Attempts >= 2, _time, TimeSpan.FromMilliseconds(100));

        Assert.True((await asked).IsAnswered);
    }

    [Fact]
    public async Task A_cancelled_request_leaves_the_connection_to_the_others()
    {
        var groups = new Groups { IsSilent = true };
        Serve(groups);
        using var cancellation = new CancellationTokenSource();
        Task<PeerResult<ListGroupsResponse>> given = AskAsync(cancellation.Token);
        await groups.Asked.Task;
        Task<PeerResult<ListGroupsResponse>> other = AskAsync();
        await cancellation.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => given);
        groups.Release.SetResult();
        Assert.True((await other).IsAnswered);
        Assert.Equal(1, _dialer.Attempts);
    }

    [Fact]
    public async Task A_node_that_cannot_be_reached_is_tried_again_only_after_a_pause()
    {
        Assert.Equal(PeerFailure.Unreachable, (await AskAsync()).Failure);
        Task<PeerResult<ListGroupsResponse>> second = AskAsync();
        Serve(new Groups());
        Assert.Equal(1, _dialer.Attempts);
        // Only the pause passes. More time would start another attempt beside a slow one.
        _time.Advance(TimeSpan.FromMilliseconds(20));
        await Eventually.True(() => second.IsCompleted);
        Assert.True((await second).IsAnswered);
        Assert.Equal(2, _dialer.Attempts);
    }

    [Fact]
    public async Task After_the_end_nothing_is_sent_and_nobody_is_told()
    {
        Serve(new Groups());
        await AskAsync();
        await _connection.DisposeAsync();
        Assert.Equal(PeerFailure.Closed, (await AskAsync()).Failure);
        Assert.Equal(["connected"], _observer.Lines);
    }

    private void Serve(params ApiHandler[] handlers)
    {
        ApiHandlers? all = null;
        all = new ApiHandlers([new ApiVersionsHandler(() => all!, new TestIdentity()), .. handlers]);
        _server = new ConnectionServer(new ConnectionLimits(), new RequestDispatcher(all, _time, new BurstWork()), _time, new ListLogger());
        _server.Start(Node.ListenerName, _dialer.Listen(Node));
    }

    private Task<PeerResult<ListGroupsResponse>> AskAsync(CancellationToken cancellation = default, TimeSpan? maxSilence = null) =>
        _connection.SendAsync(PeerRequest.Of(new ListGroupsRequest(), Timeout) with { MaxSilence = maxSilence }, cancellation).AsTask();

    private sealed class Groups : ApiHandler<ListGroupsRequest, ListGroupsResponse>
    {
        public Groups()
            : base(0, 4)
        {
        }

        public bool IsSilent { get; init; }

        public TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Release { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override async ValueTask<ListGroupsResponse?> HandleAsync(ListGroupsRequest request, RequestContext context)
        {
            Asked.TrySetResult();
            if (IsSilent)
            {
                await Release.Task;
            }

            return new ListGroupsResponse { Groups = [new() { GroupId = "group" }] };
        }
    }

    private sealed class Clusters : ApiHandler<DescribeClusterRequest, DescribeClusterResponse>
    {
        public Clusters()
            : base(0, 1)
        {
        }

        public TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Release { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal override bool MayRunConcurrentlyWith(RequestKind earlier) => earlier is Groups;

        public override async ValueTask<DescribeClusterResponse?> HandleAsync(DescribeClusterRequest request, RequestContext context)
        {
            Asked.TrySetResult();
            await Release.Task;
            return new DescribeClusterResponse();
        }
    }

    private sealed class ListingObserver : IPeerObserver
    {
        private readonly List<string> _lines = [];
        private readonly SemaphoreSlim _added = new(0);

        public IReadOnlyList<string> Lines
        {
            get
            {
                lock (_lines)
                {
                    return [.. _lines];
                }
            }
        }

        public void OnConnected(IPeerConnection connection) => Add("connected");

        public void OnDisconnected(IPeerConnection connection, string reason) => Add($"disconnected: {reason}");

        public async Task WaitForAsync(int count)
        {
            while (Lines.Count < count)
            {
                Assert.True(await _added.WaitAsync(TimeSpan.FromSeconds(30)), $"Waited in vain for {count} events.");
            }
        }

        private void Add(string line)
        {
            lock (_lines)
            {
                _lines.Add(line);
            }

            _added.Release();
        }
    }
}
