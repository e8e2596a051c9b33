using Compat.Brokers.Hosting;
using Compat.Brokers.Http;
using Compat.Web.Console.Api;
using Compat.Web.Console.Hosting;

namespace Compat.Web.Tests.Console;

/// <summary>
/// Extends the deadlines of 1 s and 2 s after which a route replies without a broker's part, because a healthy broker on a busy
/// machine can miss them. Timers that no route has caused, such as the quorum's, keep their durations.
/// </summary>
internal sealed class ConsoleDeadlines
{
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(ConsoleCall.AskTimeoutMs);
    private static readonly TimeSpan ExtendedTimeout = Eventually.Patience / 2;

    private readonly AsyncLocal<bool> _extendsThisCall = new();

    /// <summary>Applies to the calls that start from now on. A test of a broker that hangs turns it off.</summary>
    public bool AreExtended { get; set; } = true;

    /// <summary>Wraps a broker's clock. This must be the outermost clock, because it needs the caller's own timer arguments.</summary>
    public BrokerOptions ApplyTo(BrokerOptions options) => options with { Time = new ExtendingClock(this, options.Time) };

    /// <summary>The product's console, with handlers that mark their calls for the clock.</summary>
    public IConsoleServer CreateConsole(ConsoleHost host)
    {
        RouteTable original = RouteList.Create(host);
        var marked = new RouteTable(host);
        marked.Own(new OwnedRoutes(original));
        foreach (ConsoleRoute route in original.All)
        {
            marked.Add(new ConsoleRoute(route.Method, route.Pattern, call => RunAsync(route, call))
            {
                MaxBodyBytes = route.MaxBodyBytes,
                IsForBrokers = route.IsForBrokers,
            });
        }

        return new ConsoleSite(marked);
    }

    private async Task RunAsync(ConsoleRoute route, ConsoleCall call)
    {
        _extendsThisCall.Value = AreExtended;
        await route.Handler(call);
    }

    private sealed class OwnedRoutes(RouteTable routes) : IDisposable
    {
        public void Dispose() => routes.Release();
    }

    private sealed class ExtendingClock(ConsoleDeadlines deadlines, TimeProvider inner) : TimeProvider
    {
        public override long TimestampFrequency => inner.TimestampFrequency;

        public override long GetTimestamp() => inner.GetTimestamp();

        public override DateTimeOffset GetUtcNow() => inner.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            // Some pauses also take 1 s, but they cancel nothing.
            bool isDeadline = dueTime == PollTimeout || (dueTime == LeaderTimeout && state is CancellationTokenSource);
            return inner.CreateTimer(callback, state, isDeadline && deadlines._extendsThisCall.Value ? ExtendedTimeout : dueTime, period);
        }
    }
}
