using Compat.Brokers.Hosting;
using Compat.Brokers.Http;
using Compat.Web.Console.Api;
using Compat.Wire.Messages;

namespace Compat.Web.Console.Hosting;

/// <summary>The web console of one broker, from a request until it is idle. A broker that only gets forwarded requests never starts Kestrel.</summary>
public sealed class ConsoleSite : IConsoleServer
{
    /// <summary>Tokens and cursors can be long, and browsers send the cookies of all ports of localhost. A forwarded string holds at most 32 KiB.</summary>
    private const int MaxHeadBytes = 30 << 10;

    private const int MaxDiscardedBytes = 256 << 20;

    private readonly RouteTable _routes;
    private readonly ConsoleRouter _router;
    private readonly Lock _lock = new();
    private WebServer? _server;
    private bool _isStopped;

    internal ConsoleSite(RouteTable routes) => (_routes, _router) = (routes, new ConsoleRouter(routes));

    /// <summary>Creates the console for <see cref="BrokerOptions.CreateConsole"/>.</summary>
    public static IConsoleServer Create(ConsoleHost host) => new ConsoleSite(RouteList.Create(host));

    /// <inheritdoc/>
    public Task ServeAsync(HttpConnection connection)
    {
        lock (_lock)
        {
            _server ??= _isStopped ? null : new WebServer(new ConsoleFront(_routes.Host, _router), MaxHeadBytes, MaxDiscardedBytes);
        }

        return _server?.ServeAsync(connection) ?? Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task<ForwardHttpResponse> AnswerForwardedAsync(ForwardHttpRequest request, CancellationToken cancellation) => _router.AnswerForwardedAsync(request, cancellation);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            _isStopped = true;
        }

        await (_server?.DisposeAsync() ?? default);
        _routes.Release();
    }
}
