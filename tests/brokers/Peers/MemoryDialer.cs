using System.Net;
using System.Threading.Channels;
using Compat.Brokers.Transport;
using Compat.Client.Peers;
using Compat.Platform.Network;

namespace Compat.Brokers.Tests.Peers;

/// <summary>Connects to listeners in memory by their host and port. What listens nowhere refuses.</summary>
internal sealed class MemoryDialer : IChannelDialer
{
    private readonly Dictionary<(string Host, int Port), MemoryChannelListener> _listeners = [];
    private int _attempts;

    public int Attempts => Volatile.Read(ref _attempts);

    /// <summary>How many attempts from the first on have no answer at all.</summary>
    public int Lost { get; set; }

    public MemoryChannelListener Listen(BrokerEndpoint endpoint)
    {
        var listener = new MemoryChannelListener(new IPEndPoint(IPAddress.Loopback, endpoint.Port));
        lock (_listeners)
        {
            _listeners[(endpoint.Host, endpoint.Port)] = listener;
        }

        return listener;
    }

    public async ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation)
    {
        if (Interlocked.Increment(ref _attempts) <= Lost)
        {
            await Task.Delay(Timeout.Infinite, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return new DialResult(null, "no answer in time");
        }

        MemoryChannelListener? listener;
        lock (_listeners)
        {
            _listeners.TryGetValue((host, port), out listener);
        }

        try
        {
            return listener is null ? new DialResult(null, "nobody listens") : new DialResult(await listener.ConnectAsync(), null);
        }
        catch (ChannelClosedException)
        {
            return new DialResult(null, "nobody listens any more");
        }
    }
}
