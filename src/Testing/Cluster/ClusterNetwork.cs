using System.Collections.Concurrent;
using Compat.Brokers.Hosting;
using Compat.Platform.Network;

namespace Compat.Testing.Cluster;

/// <summary>
/// The network between the brokers of a cluster and the test. It is in memory, so that links can be cut and no port is needed that another process
/// might take.
/// </summary>
internal sealed class ClusterNetwork : IChannelDialer
{
    /// <summary>The port of the first controller. No operating system assigns such low numbers as free ports.</summary>
    public const int FirstPortOfControllers = 1;

    /// <summary>The first port of <see cref="InternalListeners.Name"/>.</summary>
    public const int FirstPortOfBrokers = FirstPortOfControllers + LocalCluster.MaxBrokers;

    private readonly ConcurrentDictionary<int, ProcessListener> _listeners = new();
    private readonly ConcurrentDictionary<ProcessNetwork, byte> _processes = new();

    /// <summary>Whether only brokers connect to a port.</summary>
    public static bool IsInternal(int port) => port is >= FirstPortOfControllers and < FirstPortOfBrokers + LocalCluster.MaxBrokers;

    public void Join(ProcessNetwork process) => _processes[process] = 0;

    public void Leave(ProcessNetwork process) => _processes.TryRemove(process, out _);

    public void Open(ProcessListener listener) => _listeners[listener.EndPoint.Port] = listener;

    public void Close(ProcessListener listener) => _listeners.TryRemove(new KeyValuePair<int, ProcessListener>(listener.EndPoint.Port, listener));

    /// <summary>The listener on a port; null if there is none.</summary>
    public ProcessListener? Find(int port) => _listeners.GetValueOrDefault(port);

    /// <summary>Connects the test, which reaches every broker.</summary>
    public async ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation) =>
        Find(port) is { } listener ? new DialResult(await listener.ConnectTestAsync(), null) : new DialResult(null, "Connection refused");

    /// <summary>Breaks the connections of machines that were isolated.</summary>
    public void BreakLinks()
    {
        foreach (ProcessNetwork process in _processes.Keys)
        {
            process.BreakLinks();
        }
    }
}
