using Compat.Clients.Tests.Broker;

namespace Compat.Cluster.Tests.Brokers;

/// <summary>One process of a cluster; ports and data stay the same however often it ends and starts.</summary>
internal sealed class ClusterNode(int id, string bootstrap, string controllerAddress, Dictionary<string, string> settings, string? binary)
    : RestartableBroker($"node {id}", settings, binary), IDisposable
{
    /// <summary>node.id.</summary>
    public int Id { get; } = id;

    /// <summary>Where clients connect.</summary>
    public string Bootstrap => bootstrap;

    /// <summary>Where controllers and brokers reach it as a controller.</summary>
    public string ControllerAddress => controllerAddress;

    /// <summary>SIGSTOP.</summary>
    public void Suspend() => Process.Suspend();

    /// <summary>SIGCONT.</summary>
    public void Resume() => Process.Resume();

    /// <summary>Writes a line to its standard input.</summary>
    public void Tell(string line)
    {
        Process.Input.WriteLine(line);
        Process.Input.Flush();
    }

    public void Dispose() => KillIfStarted();
}
