using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Transport;

public class ConnectionTests
{
    [Fact]
    public async Task Requests_that_may_run_together_begin_in_order_and_are_answered_in_order_whenever_they_complete()
    {
        var handler = new HeldHandler(typeof(HeldHandler));
        await using var server = new TestServer(handler);
        using TestClient client = await server.ConnectAsync();
        for (int i = 0; i < 5; i++)
        {
            await client.SendAsync(new HeartbeatRequest { GroupId = $"g{i}" }, 4);
        }

        List<HeldHandler.Held> held = await handler.TakeAsync(5);
        Assert.Equal(["g0", "g1", "g2", "g3", "g4"], held.Select(each => each.Request.GroupId));
        foreach (int i in (int[])[4, 2, 0, 3, 1])
        {
            held[i].Complete();
        }

        for (int i = 0; i < 5; i++)
        {
            (int correlationId, HeartbeatResponse response) = await client.ReadAsync<HeartbeatResponse>(ApiKey.Heartbeat, 4);
            Assert.Equal(i + 1, correlationId);
            Assert.Equal(i, response.ThrottleTimeMs);
        }
    }

    [Fact]
    public async Task A_connection_is_not_read_beyond_the_requests_it_may_have_under_way()
    {
        var handler = new HeldHandler(typeof(HeldHandler));
        await using var server = new TestServer(handler);
        using TestClient client = await server.ConnectAsync();
        byte[] frame = TestClient.Encode(ApiKey.Heartbeat, 4, 1, body => body.Write(new HeartbeatRequest(), 4));
        Task sending = client.SendAsync([.. Enumerable.Repeat(frame, Connection.MaxInFlightRequests + 10)]);

        List<HeldHandler.Held> held = await handler.TakeAsync(Connection.MaxInFlightRequests);
        Assert.Equal(0, handler.Count);
        held[0].Complete();
        List<HeldHandler.Held> next = await handler.TakeAsync(1);

        held.Skip(1).Concat(next).ToList().ForEach(each => each.Complete());
        (await handler.TakeAsync(9)).ForEach(each => each.Complete());
        for (int i = 0; i < Connection.MaxInFlightRequests + 10; i++)
        {
            Assert.NotNull(await client.ReadFrameAsync());
        }

        await sending;
    }

    [Fact]
    public async Task Requests_that_arrived_together_are_all_answered_however_many_they_are()
    {
        const int Count = (3 * Connection.MaxInFlightRequests) + 10;
        await using var server = new TestServer();
        using TestClient client = await server.ConnectAsync();
        byte[][] frames = [.. Enumerable.Range(0, Count).Select(i => TestClient.Encode(ApiKey.ApiVersions, 0, i, body => body.Write(new ApiVersionsRequest(), 0)))];

        // Many of them are in one buffer, and all are answered in the moment in which they are carried out.
        Task sending = client.SendAsync(frames.SelectMany(frame => frame).ToArray());

        for (int i = 0; i < Count; i++)
        {
            Assert.Equal(i, (await client.ReadAsync<ApiVersionsResponse>(ApiKey.ApiVersions, 0)).CorrelationId);
        }

        await sending;
    }

    [Fact]
    public async Task A_request_is_not_given_back_to_the_pool_before_its_answer_is_encoded()
    {
        var handler = new HeldHandler(typeof(HeldHandler));
        await using var server = new TestServer(handler);
        using TestClient client = await server.ConnectAsync();
        await client.SendAsync(new HeartbeatRequest { GroupId = "first" }, 4);
        HeldHandler.Held first = Assert.Single(await handler.TakeAsync(1));
        for (int i = 0; i < 50; i++)
        {
            await client.SendAsync(new HeartbeatRequest { GroupId = new string('x', 3000) }, 4);
        }

        Assert.Equal("first", System.Text.Encoding.UTF8.GetString(first.Context.Frame.Memory.Span.Slice(16, 5)));
        first.Complete();
        (await handler.TakeAsync(50)).ForEach(each => each.Complete());
    }

    [Fact]
    public async Task A_failing_handler_closes_the_connection_without_an_answer_and_says_so()
    {
        var handler = new HeldHandler();
        await using var server = new TestServer(handler);
        using TestClient client = await server.ConnectAsync();
        await client.SendAsync(new HeartbeatRequest(), 4);
        (await handler.TakeAsync(1))[0].Fail(new IOException("The disk is gone."));

        await client.AssertClosedAsync();

        Assert.Contains(server.Log.Lines, line => line.Contains("Heartbeat v4", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_request_learns_that_its_connection_is_gone()
    {
        var handler = new HeldHandler();
        await using var server = new TestServer(handler);
        using TestClient client = await server.ConnectAsync();
        await client.SendAsync(new HeartbeatRequest(), 4);
        HeldHandler.Held held = (await handler.TakeAsync(1))[0];
        var closed = new TaskCompletionSource();
        held.Context.ConnectionClosed.Register(closed.SetResult);

        client.Dispose();

        await closed.Task.WaitAsync(TimeSpan.FromSeconds(30));
        held.Complete();
    }

    [Fact]
    public async Task Answers_before_a_request_that_closes_the_connection_still_arrive()
    {
        var handler = new HeldHandler();
        await using var server = new TestServer(handler);
        using TestClient client = await server.ConnectAsync();
        await client.SendAsync(
            TestClient.Encode(ApiKey.Heartbeat, 4, 1, body => body.Write(new HeartbeatRequest(), 4)),
            TestClient.Encode((ApiKey)9999, 0, 2, _ => { }));
        (await handler.TakeAsync(1))[0].Complete();

        Assert.Equal(1, (await client.ReadAsync<HeartbeatResponse>(ApiKey.Heartbeat, 4)).CorrelationId);
        await client.AssertClosedAsync();
    }

    [Fact]
    public async Task An_idle_connection_is_closed_after_its_time_and_a_waiting_one_is_not()
    {
        var time = new FakeTimeProvider();
        var handler = new HeldHandler();
        await using var server = new TestServer(time, new ConnectionLimits { MaxIdle = TimeSpan.FromMinutes(10) }, handler);
        using TestClient idle = await server.ConnectAsync();
        using TestClient waiting = await server.ConnectAsync();
        await idle.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0);
        await waiting.SendAsync(new HeartbeatRequest(), 4);
        HeldHandler.Held held = (await handler.TakeAsync(1))[0];

        time.Advance(TimeSpan.FromMinutes(9));
        Assert.Equal(2, server.Server.Connections.Count);

        // The server may have noted the end of its answer just now.
        Task closed = idle.AssertClosedAsync();
        await Eventually.True(() => closed.IsCompleted, time, TimeSpan.FromMinutes(1));
        await closed;
        held.Complete();
        Assert.NotNull(await waiting.ReadFrameAsync());
    }

    [Fact]
    public async Task Stopping_answers_what_is_under_way_and_takes_nothing_more()
    {
        var handler = new HeldHandler();
        await using var server = new TestServer(handler);
        using TestClient busy = await server.ConnectAsync();
        await busy.SendAsync(new HeartbeatRequest(), 4);
        HeldHandler.Held held = (await handler.TakeAsync(1))[0];

        // This one gets the higher id and is stopped last, so its end shows that both are stopped.
        using TestClient idle = await server.ConnectAsync();
        await idle.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0);

        Task stopping = server.Server.StopAsync(TimeSpan.FromMinutes(1));
        await idle.AssertClosedAsync();
        await busy.SendAsync(new HeartbeatRequest(), 4);
        held.Complete();

        Assert.NotNull(await busy.ReadFrameAsync());
        await busy.AssertClosedAsync();
        await stopping.WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Equal(0, handler.Count);
    }

    [Fact]
    public async Task Stopping_ends_connections_that_only_wait_for_others_without_an_answer()
    {
        var heartbeats = new HeldHandler(typeof(WaitingHandler));
        var joins = new WaitingHandler();
        await using var server = new TestServer(heartbeats, joins);
        using TestClient waiting = await server.ConnectAsync();
        using TestClient busy = await server.ConnectAsync();
        await waiting.SendAsync(new JoinGroupRequest(), 4);
        await busy.SendAsync(new JoinGroupRequest(), 4);
        await busy.SendAsync(new HeartbeatRequest(), 4);
        HeldHandler.Held held = (await heartbeats.TakeAsync(1))[0];
        await joins.WaitAsync(2);

        Task stopping = server.Server.StopAsync(TimeSpan.FromMinutes(1));
        await waiting.AssertClosedAsync();
        // Its answer comes after the other one, which is therefore still awaited.
        held.Complete();
        Assert.False(stopping.IsCompleted);
        joins.CompleteAll();

        Assert.NotNull(await busy.ReadFrameAsync());
        Assert.NotNull(await busy.ReadFrameAsync());
        await busy.AssertClosedAsync();
        await stopping.WaitAsync(TimeSpan.FromSeconds(30));
    }

    [Fact]
    public async Task A_request_that_waits_is_answered_though_the_one_after_it_ends_the_connection()
    {
        var joins = new WaitingHandler();
        await using var server = new TestServer(joins);
        using TestClient client = await server.ConnectAsync();
        await client.SendAsync(new JoinGroupRequest(), 4);
        await client.SendAsync([0x7f, 0xff, 0xff, 0xff]);
        Eventually.Holds(() => server.Log.Lines.Any(line => line.Contains("are allowed by socket.request.max.bytes", StringComparison.Ordinal)));

        joins.CompleteAll();

        Assert.NotNull(await client.ReadFrameAsync());
        await client.AssertClosedAsync();
    }

    /// <summary>Members that join wait until the test says that all others have joined.</summary>
    private sealed class WaitingHandler() : ApiHandler<JoinGroupRequest, JoinGroupResponse>(JoinGroupRequest.UpToV9)
    {
        private readonly SemaphoreSlim _arrivals = new(0);
        private readonly TaskCompletionSource<JoinGroupResponse?> _all = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal override bool WaitsForOthers => true;

        public override ValueTask<JoinGroupResponse?> HandleAsync(JoinGroupRequest request, RequestContext context)
        {
            _arrivals.Release();
            return new ValueTask<JoinGroupResponse?>(_all.Task);
        }

        public async Task WaitAsync(int count)
        {
            for (int i = 0; i < count; i++)
            {
                Assert.True(await _arrivals.WaitAsync(TimeSpan.FromSeconds(30)), $"{i} of {count} requests arrived.");
            }
        }

        public void CompleteAll() => _all.SetResult(new JoinGroupResponse());
    }
}
