using System.Runtime.ExceptionServices;
using Compat.Replication.Brokers;

namespace Compat.Brokers.Hosting.Modules;

/// <summary>Keeps this node in its cluster, as a broker and as a controller.</summary>
internal sealed class MembershipModule
{
    private readonly NodeContext _node;
    private readonly MetadataModule _metadata;
    private readonly BrokerProbe _probe;

    public MembershipModule(NodeContext node, StorageModule storage, MetadataModule metadata)
    {
        _node = node;
        _metadata = metadata;
        _probe = new BrokerProbe(metadata.Controller, node.Peers, node.Config.Listeners.InterBrokerListenerName);
        Registrar = node.ControllerEndpoints.IsEmpty
            ? null
            : new ControllerRegistrar(
                node.NodeId, node.IncarnationId, node.ControllerEndpoints, metadata.Channel, node.Time, node.Logger<ControllerRegistrar>());
        Lifecycle = new BrokerLifecycle(
            new BrokerLifecycleOptions(node.Config.Read)
            {
                BrokerId = node.NodeId,
                ClusterId = node.ClusterId,
                IncarnationId = node.IncarnationId,
                Endpoints = node.Endpoints,
                Directories = [.. storage.Logs.Directories.Where(directory => directory.IsOnline).Select(directory => directory.DirectoryId)],
                Rack = node.Config.Node.Rack,
                PreviousBrokerEpoch = storage.Logs.PreviousBrokerEpoch,
            },
            metadata.Heartbeats,
            () => [.. storage.Logs.Directories.Where(directory => !directory.IsOnline).Select(directory => directory.DirectoryId)],
            node.Time,
            node.Logger<BrokerLifecycle>())
        {
            CordonedDirectories = () => storage.Logs.Directories.Where(directory => directory.IsCordoned).Select(directory => directory.DirectoryId),
            IsSuspended = () => metadata.Quorum.IsSuspended,
        };
        metadata.LeaderChanged += OnLeaderChange;
    }

    /// <summary>Registers this node as a controller; null if no other node can reach it as one.</summary>
    public ControllerRegistrar? Registrar { get; }

    public BrokerLifecycle Lifecycle { get; }

    /// <summary>Joins the cluster: a broker waits until it may serve.</summary>
    public async Task StartAsync(CancellationToken cancellation)
    {
        Registrar?.Start();
        if (_node.Config.Node.IsBroker)
        {
            // A broker that cannot follow the metadata would wait for the controller in vain.
            Task serving = Lifecycle.StartAsync(() => _metadata.Quorum.IsListenerBusy, cancellation);
            if (await Task.WhenAny(serving, _node.Fatal) != serving)
            {
                ExceptionDispatchInfo.Throw(await _node.Fatal);
            }

            await serving;
        }
    }

    public async Task StopAsync()
    {
        await Lifecycle.DisposeAsync();
        if (Registrar is not null)
        {
            await Registrar.DisposeAsync();
        }
    }

    private void OnLeaderChange()
    {
        // A new controller assumes that brokers live. Those that do report at once, and it looks for the others.
        Lifecycle.SendNow();
        if (_metadata.Controller.IsActive)
        {
            _ = _probe.RunAsync(_metadata.Image);
        }
    }
}
