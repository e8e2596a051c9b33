using Compat.Brokers.Requests;
using Compat.Platform.Network;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Transport;

/// <summary>Requests that a client sends without waiting begin one after the other, as if it had waited.</summary>
public class RequestOrderTests
{
    [Fact]
    public async Task A_request_begins_when_the_one_before_it_is_answered()
    {
        var handler = new HeldHandler();
        await using var server = new TestServer(handler);
        using TestClient client = await server.ConnectAsync();
        await client.SendAsync(Heartbeats(3));
        for (int i = 0; i < 3; i++)
        {
            HeldHandler.Held held = (await handler.TakeAsync(1))[0];
            Assert.Equal($"g{i}", held.Request.GroupId);
            held.Complete();
            Assert.Equal(i, (await client.ReadAsync<HeartbeatResponse>(ApiKey.Heartbeat, 4)).CorrelationId);
        }
    }

    [Fact]
    public async Task A_client_that_sends_thousands_of_requests_and_reads_no_answers_has_one_kept_for_it()
    {
        var handler = new LargeAnswers();
        await using var server = new TestServer(handler);
        using TestClient client = await server.ConnectAsync();
        byte[] frame = TestClient.Encode(ApiKey.ListGroups, 0, 1, body => body.Write(new ListGroupsRequest(), 0));
        Task sending = client.SendAsync([.. Enumerable.Repeat(frame, 5000)]);

        for (int read = 1; read <= 50; read++)
        {
            Assert.NotNull(await client.ReadFrameAsync());

            // The one that the client reads next, and one that may have begun when the last byte of this was taken.
            Assert.InRange(handler.Begun, read, read + 2);
        }

        Assert.False(sending.IsCompleted);
    }

    [Fact]
    public async Task A_request_hears_that_the_next_one_waits_for_it()
    {
        var handler = new HeldHandler();
        await using var server = new TestServer(handler);
        using TestClient client = await server.ConnectAsync();
        await client.SendAsync(new HeartbeatRequest { GroupId = "first" }, 4);
        HeldHandler.Held first = (await handler.TakeAsync(1))[0];
        var next = new TaskCompletionSource();
        first.Context.OnNext = _ => next.TrySetResult();

        await client.SendAsync(new HeartbeatRequest { GroupId = "second" }, 4);

        await next.Task.WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Equal(0, handler.Count);
        first.Complete();
        HeldHandler.Held second = (await handler.TakeAsync(1))[0];
        Assert.Equal("second", second.Request.GroupId);
        second.Complete();
    }

    [Fact]
    public async Task A_disconnect_during_a_waiting_request_leaks_nothing()
    {
        var handler = new HeldHandler();
        await using var server = new TestServer(handler);
        TestClient client = await server.ConnectAsync();
        await client.SendAsync(Heartbeats(2));
        HeldHandler.Held first = (await handler.TakeAsync(1))[0];

        client.Dispose();
        first.Complete();

        Eventually.Holds(() => handler.Count > 0 || server.Server.Connections.Count == 0);
        (await handler.TakeAsync(handler.Count)).ForEach(each => each.Complete());
        Eventually.Holds(() => server.Server.Connections.Count == 0);
    }

    [Fact]
    public async Task A_request_that_has_not_begun_is_not_waited_for_by_a_stop()
    {
        var handler = new HeldHandler();
        await using var server = new TestServer(handler);
        using TestClient client = await server.ConnectAsync();
        await client.SendAsync(Heartbeats(2));
        HeldHandler.Held first = (await handler.TakeAsync(1))[0];
        using TestClient later = await server.ConnectAsync();
        await later.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), 0);

        Task stopping = server.Server.StopAsync(TimeSpan.FromMinutes(1));
        await later.AssertClosedAsync();
        first.Complete();

        await stopping.WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Equal(0, handler.Count);
    }

    /// <summary>Answers each request at once, with more than the channel takes from a server whose client does not read.</summary>
    private sealed class LargeAnswers() : ApiHandler<ListGroupsRequest, ListGroupsResponse>(ListGroupsRequest.UpToV5)
    {
        private static readonly ListGroupsResponse Answer = new()
        {
            Groups = [.. Enumerable.Range(0, 10).Select(_ => new ListGroupsResponse.ListedGroup { GroupId = new string('g', MemoryChannel.WindowBytes / 4) })],
        };

        private int _begun;

        public int Begun => Volatile.Read(ref _begun);

        public override ValueTask<ListGroupsResponse?> HandleAsync(ListGroupsRequest request, RequestContext context)
        {
            Interlocked.Increment(ref _begun);
            return new(Answer);
        }
    }

    private static byte[] Heartbeats(int count) =>
    [
        .. Enumerable.Range(0, count).SelectMany(
            i => TestClient.Encode(ApiKey.Heartbeat, 4, i, body => body.Write(new HeartbeatRequest { GroupId = $"g{i}" }, 4))),
    ];
}
