using System.Net;
using Compat.Brokers.Faults;
using Compat.Brokers.Handlers;
using Compat.Brokers.Requests;
using Compat.Brokers.Tests.Transport;
using Compat.Brokers.Transport;
using Compat.Platform.Processes;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Monitoring;

/// <summary>The end of delayed and dropped requests. A reset aborts their faults, so that they block no client during the next test.</summary>
public sealed class BlockedRequestTests
{
    private const short Version = 0;

    private readonly FakeTimeProvider _time = new();
    private readonly FaultList _faults = new();
    private readonly MemoryChannelListener _listener = new(new IPEndPoint(IPAddress.Loopback, 9092));

    [Theory]
    [InlineData(FaultEffect.Drop)]
    [InlineData(FaultEffect.Delay)]
    public async Task An_abort_between_the_hit_and_the_start_of_a_request_closes_its_connection(FaultEffect effect)
    {
        await using ConnectionServer server = Start(afterHit: () => _faults.Abort(forFetches: false));
        using var client = new TestClient(await _listener.ConnectAsync());
        _faults.Add(new Fault { Effect = effect, Delay = TimeSpan.FromMinutes(1) });

        await client.SendAsync(new ApiVersionsRequest(), Version);

        await client.AssertClosedAsync();
    }

    [Theory]
    [InlineData(FaultEffect.Drop)]
    [InlineData(FaultEffect.Delay)]
    public async Task An_abort_ends_the_request_of_a_fault_that_was_removed_earlier(FaultEffect effect)
    {
        await using ConnectionServer server = Start();
        using var client = new TestClient(await _listener.ConnectAsync());
        var fault = new Fault { Effect = effect, Delay = TimeSpan.MaxValue };
        _faults.Add(fault);
        await client.SendAsync(new ApiVersionsRequest(), Version);
        await fault.WaitForHitsAsync(1, TestContext.Current.CancellationToken);
        _faults.Remove(fault);

        _faults.Abort(forFetches: false);

        await client.AssertClosedAsync();
    }

    [Fact]
    public async Task An_abort_affects_neither_finished_requests_nor_later_faults()
    {
        await using ConnectionServer server = Start();
        using var client = new TestClient(await _listener.ConnectAsync());
        for (int round = 0; round < 2; round++)
        {
            var fault = new Fault { Effect = FaultEffect.Delay, Delay = TimeSpan.Zero };
            _faults.Add(fault);

            await client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), Version);

            Assert.Equal(1, fault.Hits);
            _faults.Abort(forFetches: false);
        }
    }

    [Fact]
    public async Task A_jump_of_the_clock_between_the_hit_and_the_start_of_a_request_ends_its_delay()
    {
        var fault = new Fault { Effect = FaultEffect.Delay, Delay = TimeSpan.FromMinutes(1) };
        await using ConnectionServer server = Start(afterHit: () => _time.Advance(fault.Delay));
        using var client = new TestClient(await _listener.ConnectAsync());
        _faults.Add(fault);

        await client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new(), Version);

        Assert.Equal(1, fault.Hits);
    }

    private ConnectionServer Start(Action? afterHit = null)
    {
        ApiHandlers? handlers = null;
        handlers = new ApiHandlers([new ApiVersionsHandler(() => handlers!, new TestIdentity())]);
        var interceptor = new NotifyingInterceptor(new FaultInterceptor(_faults, broker: 1, _ => null, _ => [], _time), afterHit);
        var dispatcher = new RequestDispatcher(handlers, _time, new BurstWork(), interceptor: interceptor);
        var server = new ConnectionServer(new ConnectionLimits(), dispatcher, _time, NullLogger.Instance);
        server.Start("PLAINTEXT", _listener);
        return server;
    }

    private sealed class NotifyingInterceptor(FaultInterceptor faults, Action? afterHit) : IRequestInterceptor
    {
        public InterceptedRequest? Intercept(ArrivingRequest arrival)
        {
            InterceptedRequest? hit = faults.Intercept(arrival);
            afterHit?.Invoke();
            return hit;
        }
    }
}
