using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Brokers.Platform;
using Compat.Seeding.Saving;

namespace Compat.Server;

/// <summary>Performs a save or a restore for the running brokers, on the thread of the command's connection.</summary>
/// <param name="service">The brokers.</param>
/// <param name="channel">The command's connection.</param>
/// <param name="stopping">Cancelled when the process stops.</param>
internal sealed class StateService(BrokerService service, ControlChannel channel, CancellationToken stopping)
{
    public void Serve()
    {
        using CancellationTokenRegistration registration = stopping.Register(channel.Dispose);
        string response;
        try
        {
            var request = StateRequest.Decode(channel.Receive());
            response = StateRequest.Done + (request.Mode is { } mode ? Restore(mode, request.Name) : Save(request));
        }
        catch (Exception e)
        {
            // No failure of a command may stop the broker.
            response = StateRequest.Failed + e.Message;
        }

        channel.Send(response);
    }

    private string Save(StateRequest request)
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
            return DataDirectory.Save(cluster, channel, request.Compression, request.WithPasswords, HostMachine.Time, stopping);
        }
    }

    private string Restore(RestoreMode mode, string name)
    {
        service.Turn.Wait(stopping);
        try
        {
            // This refuses a cluster of several processes.
            FrozenCluster.Of(service.Brokers).Dispose();
            BrokerOptions[] options = [.. service.Brokers.Select(broker => broker.OptionsForRestart())];
            BrokerConfig[] configs = Array.ConvertAll(options, each => each.Config);
            DataDirectory directory = Open(configs);
            string summary = directory.Receive(mode, name, ReceiveFile, stopping);
            service.EndAsync().GetAwaiter().GetResult();
            return string.Join('\n', [summary, .. Replace(directory, mode, options, configs)]);
        }
        finally
        {
            service.Turn.Release();
        }
    }

    /// <summary>Commits the received state and starts the brokers. If that fails they start with the former state.</summary>
    private string[] Replace(DataDirectory directory, RestoreMode mode, BrokerOptions[] options, BrokerConfig[] configs)
    {
        bool isCommitted = false;
        try
        {
            string[] warnings;
            using (StoppedCluster cluster = StoppedCluster.TryLock(HostMachine.CreateStorage(), configs) ?? throw new IOException("Another process has taken the data directory."))
            {
                warnings = directory.Commit(cluster, mode);
            }

            isCommitted = true;
            service.StartAgainAsync(options).GetAwaiter().GetResult();
            return warnings;
        }
        catch (Exception e) when (!stopping.IsCancellationRequested)
        {
            try
            {
                if (isCommitted)
                {
                    directory = Open(configs);
                    directory.Receive(RestoreMode.Undo, "", ReceiveFile, stopping);
                    directory.Commit(null, RestoreMode.Undo);
                }

                service.StartAgainAsync(options).GetAwaiter().GetResult();
            }
            catch (Exception again) when (!stopping.IsCancellationRequested)
            {
                service.Fail(again);
                throw new IOException($"{e.Message.TrimEnd('.')}. The broker has stopped: {again.Message}", e);
            }

            throw new IOException($"{(isCommitted ? e.InnerException ?? e : e).Message.TrimEnd('.')}. The broker runs with its former state.", e);
        }
    }

    private void ReceiveFile(Stream file)
    {
        channel.Send("");
        channel.Receive(file);
    }

    private static DataDirectory Open(BrokerConfig[] configs) => new(HostMachine.CreateStorage(), SeedStart.HomeOf(configs), configs, HostMachine.Time);
}
