using Compat.Brokers.Hosting;
using Compat.Platform.Processes;
using Compat.Seeding.Saving;

namespace Compat.Server.States;

/// <summary>Performs a save or a restore for the running brokers, on the thread of the command's connection.</summary>
/// <param name="service">The brokers.</param>
/// <param name="channel">The command's connection.</param>
/// <param name="stopping">Cancelled when the process stops.</param>
internal sealed class StateService(BrokerService service, ControlChannel channel, CancellationToken stopping)
{
    // A process has one set of brokers.
    private static readonly Lock Restoring = new();

    public void Serve()
    {
        using CancellationTokenRegistration registration = stopping.Register(channel.Dispose);
        string response;
        try
        {
            var request = StateRequest.Decode(channel.Receive());
            if (HasOtherNodes())
            {
                channel.Send(StateRequest.HasOtherNodes + service.Brokers[0].BootstrapServers.Split(',')[0]);
                return;
            }

            StateReport report = request.Mode is { } mode ? RestoreAlone(mode, request) : Save(request);

            // A warning may quote a client id, which must not become a line of its own.
            IEnumerable<string> warnings = report.Warnings.Select(warning => warning.Replace('\n', ' '));
            char status = report.IsPartial ? StateRequest.Partial : StateRequest.Done;
            response = status + string.Join('\n', warnings.Prepend(report.Summary));
        }
        catch (Exception e)
        {
            // No failure of a command may stop the broker.
            response = StateRequest.Failed + e.Message;
        }

        channel.Send(response);
    }

    // Only a single broker can have peers elsewhere. During a restore it has no parts, and is alone.
    private bool HasOtherNodes() => service.Brokers is [{ Config.Node.IsBroker: true, ConsoleHost: { } host } node]
        && host.Image.Cluster.Brokers.Keys.Concat(host.Image.Cluster.Controllers.Keys).Any(id => id != node.Config.Node.NodeId);

    private StateReport Save(StateRequest request)
    {
        FrozenCluster cluster;
        service.Turn.Wait(stopping);
        try
        {
            cluster = FrozenCluster.Of(service.Brokers);
        }
        finally
        {
            service.Turn.Release();
        }

        using (cluster)
        {
            return DataDirectory.Save(cluster, channel, request.Options, HostMachine.Time, stopping);
        }
    }

    // A restore that waited would at once replace the state and the undo file that the first one reports.
    private StateReport RestoreAlone(RestoreMode mode, StateRequest request)
    {
        if (!Restoring.TryEnter())
        {
            throw new IOException("Another restore of this broker is running. This one has changed nothing. Try again when that has ended.");
        }

        try
        {
            return Restore(mode, request);
        }
        finally
        {
            Restoring.Exit();
        }
    }

    private StateReport Restore(RestoreMode mode, StateRequest request)
    {
        service.Turn.Wait(stopping);
        try
        {
            var restore = new RunningRestore(new RunningBrokers(service), HostMachine.CreateStorage(), HostMachine.Time, stopping);
            var wanted = new RestoreRequest(mode, request.Name, ReceiveFile, request.Options.AllowsIncomplete);
            return restore.RunAsync(wanted).GetAwaiter().GetResult();
        }
        finally
        {
            service.Turn.Release();
        }
    }

    private void ReceiveFile(Stream file)
    {
        channel.Send("");
        channel.Receive(file);
    }

    // BrokerService does not implement the interface itself, because every start would then load src/Seeding.
    private sealed class RunningBrokers(BrokerService service) : IRunningBrokers
    {
        public IReadOnlyList<Broker> Brokers => service.Brokers;

        public Task EndAsync() => service.EndAsync();

        public Task StartAgainAsync(BrokerOptions[] options, PendingRestore? restore) => service.StartAgainAsync(options, restore);

        public void Fail(Exception failure) => service.Fail(failure);
    }
}
