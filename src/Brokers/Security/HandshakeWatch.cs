using System.Collections.Concurrent;
using Compat.Brokers.Logging;
using Compat.Platform;
using Compat.Platform.Network;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Security;

/// <summary>Logs why TLS or the login at another node keeps failing. The callers only retry, and would never say it.</summary>
internal sealed partial class HandshakeWatch(TimeProvider time, ILogger logger)
{
    // A node that is killed also breaks a handshake.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    // By address. It has at most the addresses of the cluster's nodes.
    private readonly ConcurrentDictionary<string, RepeatedFailure> _failures = new();

    /// <summary>A dialer that reports the results of another one.</summary>
    public IChannelDialer Watch(IChannelDialer dialer) => new WatchedDialer(dialer, this);

    private void Note(string address, DialResult result)
    {
        if (result.Channel is not null || result.Cause == CloseKind.Other)
        {
            _failures.TryRemove(address, out _);
            return;
        }

        if (_failures.GetOrAdd(address, _ => new RepeatedFailure(time)).ShouldLog(result.Cause.ToString(), Grace))
        {
            LogRefused(address, LogText.Escape(result.Reason!.TrimEnd('.')));
        }
    }

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "The TLS handshake or the login at the node {Address} fails: {Reason}. "
            + "With --secure, all nodes need the same cluster secret. Otherwise compare their certificates and passwords")]
    private partial void LogRefused(string address, string reason);

    private sealed class WatchedDialer(IChannelDialer dialer, HandshakeWatch watch) : IChannelDialer
    {
        public async ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation)
        {
            DialResult result = await dialer.DialAsync(host, port, cancellation);
            watch.Note($"{host}:{port}", result);
            return result;
        }
    }
}
