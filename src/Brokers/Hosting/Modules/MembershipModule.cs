using System.Runtime.ExceptionServices;
using Compat.Platform.Background;
using Compat.Replication.Brokers;
using Compat.Replication.Recovery;

namespace Compat.Brokers.Hosting.Modules;

/// <summary>Keeps this node in its cluster, as a broker and as a controller.</summary>
internal sealed class MembershipModule
{
    private readonly NodeContext _node;
    private readonly MetadataModule _metadata;
    private readonly StorageModule _storage;
    private readonly BrokerProbe _probe;
    private readonly HungDiskMonitor _disks;

    public MembershipModule(NodeContext node, StorageModule storage, MetadataModule metadata)
    {
        _node = node;
        _metadata = metadata;
        _storage = storage;
        _probe = new BrokerProbe(metadata.Controller, node.Peers, node.Config.Listeners.InterBrokerListenerName);
        Registrar = node.ControllerEndpoints.IsEmpty
            ? null
            : new ControllerRegistrar(
                node.NodeId, node.IncarnationId, node.ControllerEndpoints, metadata.Channel, node.Time, node.Logger<ControllerRegistrar>());
        Voters = node.Config.Quorum.IsDiscovered ? new VoterKeeper(metadata.Quorum, metadata.Loader, node.Time, node.Logger<VoterKeeper>()) : null;
        Run = new RunRecorder(node.NodeId, node.IncarnationId, storage.Logs, () => node.Settings.Current.Topics.Log, node.Time, node.Logger<RunRecorder>());
        Lifecycle = new BrokerLifecycle(
            new BrokerLifecycleOptions(node.Config.Read)
            {
                BrokerId = node.NodeId,
                ClusterId = node.ClusterId,
                IncarnationId = node.IncarnationId,
                Endpoints = node.Endpoints,
                Directories = [.. storage.Logs.Directories.Where(directory => directory.IsOnline).Select(directory => directory.DirectoryId)],
                Rack = node.Config.Node.Rack,
                MinInsyncReplicas = node.Config.StartupMinInsyncReplicas,
                PreviousBrokerEpoch = storage.Logs.PreviousBrokerEpoch,
                LastRun = Run.Previous,
            },
            metadata.Heartbeats,
            () => [.. storage.Logs.Directories.Where(directory => !directory.IsOnline).Select(directory => directory.DirectoryId)],
            node.Time,
            node.Logger<BrokerLifecycle>())
        {
            CordonedDirectories = () => storage.Logs.Directories.Where(directory => directory.IsCordoned).Select(directory => directory.DirectoryId),
            IsSuspended = () => metadata.Quorum.IsSuspended,
            HasControllerWithSameId = () => metadata.Quorum.HasLeaderWithSameId,
        };
        string metadataDirectory = storage.Logs.MetadataDirectory.Path;
        _disks = new HungDiskMonitor(
            storage.FileOperations,
            [.. storage.Logs.Directories.Select(directory => directory.Path), metadataDirectory],
            metadata.Controller.SessionTimeout,
            node.Time,
            node.Logger<HungDiskMonitor>())
        {
            // The only controller cannot elect other leaders without its disk.
            CanBeReplaced = directory => Lifecycle.SharesIsr && !(directory == metadataDirectory && metadata.Quorum.IsOnlyVoter),
            SetHung = metadata.Quorum.SetDiskHung,
            SetWithdrawn = Lifecycle.SetDiskHung,
        };
        metadata.LeaderChanged += OnLeaderChange;
    }

    /// <summary>Registers this node as a controller; null if no other node can reach it as one.</summary>
    public ControllerRegistrar? Registrar { get; }

    /// <summary>Chooses the voters; null if the settings or an administrator do.</summary>
    public VoterKeeper? Voters { get; }

    public BrokerLifecycle Lifecycle { get; }

    /// <summary>Records what this process flushes, for the registration of the next one.</summary>
    public RunRecorder Run { get; }

    /// <summary>Joins the cluster. A broker waits until it is unfenced.</summary>
    public async Task StartAsync(CancellationToken cancellation)
    {
        _disks.Start();
        Registrar?.Start();
        Voters?.Start();
        if (Voters is not null && _node.Config.Quorum.HasOthers)
        {
            await UnlessFatalAsync(Voters.WaitUntilSettledAsync(_node.IncarnationId, _storage.Logs.MetadataDirectory.DirectoryId, cancellation));
        }

        if (_node.Config.Node.IsBroker)
        {
            await UnlessFatalAsync(Lifecycle.StartAsync(() => _metadata.Quorum.IsListenerBusy, cancellation));
        }
    }

    public async Task StopAsync()
    {
        _disks.Dispose();
        await Lifecycle.DisposeAsync();
        await Run.DisposeAsync();
        if (Lifecycle.HasUnreportedLoss())
        {
            // The next start may not notice the loss again.
            _storage.Logs.DeleteLastRun();
        }

        if (Registrar is not null)
        {
            await Registrar.DisposeAsync();
        }

        if (Voters is not null)
        {
            await Voters.DisposeAsync();
        }
    }

    /// <summary>Ends the wait at a fatal error. A broker that cannot apply the metadata would otherwise wait forever.</summary>
    private async Task UnlessFatalAsync(Task waiting)
    {
        if (await Task.WhenAny(waiting, _node.Fatal) != waiting)
        {
            ExceptionDispatchInfo.Throw(await _node.Fatal);
        }

        await waiting;
    }

    private void OnLeaderChange()
    {
        // A new controller assumes that all brokers are alive. Live brokers send a heartbeat at once, and it probes the others.
        Lifecycle.SendNow();
        if (_metadata.Controller.IsActive)
        {
            _node.Time.StartWork("broker probe", OnFailure.Continue, () => _probe.RunAsync(_metadata.Image));
        }
    }
}
