using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Brokers.Platform;
using Compat.Images.Containers;
using Compat.Log.Storage;
using Compat.Seeding.Saving;

namespace Compat.Server;

/// <summary>The broker that <c>compat save</c> or <c>compat restore</c> targets.</summary>
/// <param name="Directory">Its data directory.</param>
/// <param name="Configs">Its settings, as far as the command knows them.</param>
/// <param name="Running">The connection to it, if it runs.</param>
/// <param name="Stopped">Its locked directories, if it does not.</param>
internal sealed record FoundBroker(string Directory, IReadOnlyList<BrokerConfig> Configs, ControlChannel? Running, StoppedCluster? Stopped) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Finds the data directory as a start with the same options does. It waits for a broker that is starting or stopping.</summary>
    /// <param name="line">The broker's options.</param>
    /// <param name="creates">Whether to create a missing directory.</param>
    /// <exception cref="IOException">There is no such broker, or it is another user's.</exception>
    public static FoundBroker Find(CommandLine line, bool creates)
    {
        IStorage storage = HostMachine.CreateStorage();
        ConfigInputs inputs = BrokerSettingsReader.Read(line).Inputs;
        using var container = ContainerStart.Detect(HostMachine.ReadEnvironment());
        IReadOnlyList<BrokerConfig> configs = BrokerProcess.LoadConfigs(line, container?.AddDataDirectory(inputs) ?? inputs, temporary: null, secure: null);
        if (line.IsEphemeral)
        {
            return FindEphemeral(storage, configs, line.Port is > 0 ? line.Port : null)
                ?? throw new IOException($"No broker of this user runs with --ephemeral{(line.Port is null ? "" : $" on port {line.Port}")}.");
        }

        string directory = SeedStart.HomeOf(configs);
        int? port = (inputs.Find("log.dirs") ?? inputs.Find("log.dir")) is null && configs[0].Listeners.Listeners is [var first, ..] ? first.Port : null;
        try
        {
            for (long start = HostMachine.Time.GetTimestamp(); HostMachine.Time.GetElapsedTime(start) < Patience; Task.Delay(TimeSpan.FromMilliseconds(20), HostMachine.Time).Wait())
            {
                if (ControlSocket.TryConnect(storage, directory) is { } channel)
                {
                    return new FoundBroker(directory, configs, channel, null);
                }

                // Unless a directory is named, the user means the broker that runs on the port.
                if (port is not null && FindEphemeral(storage, configs, port) is { } ephemeral)
                {
                    return ephemeral;
                }

                if (creates)
                {
                    storage.CreateDirectory(directory);
                }

                if (StoppedCluster.TryLock(storage, configs) is { } stopped)
                {
                    return new FoundBroker(directory, configs, null, stopped);
                }
            }
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException($"Only the owner of {directory} may save or restore it.", e);
        }

        throw new IOException($"{directory} is in use by a process that has not responded for {Patience.TotalSeconds} s. If the broker runs in a container, run this command there.");
    }

    public void Dispose()
    {
        Running?.Dispose();
        Stopped?.Dispose();
    }

    private static FoundBroker? FindEphemeral(IStorage storage, IReadOnlyList<BrokerConfig> configs, int? port)
    {
        List<FoundBroker> found = [];
        foreach (string directory in EphemeralDirectory.FindAll(storage, Path.GetTempPath()))
        {
            try
            {
                // Any user can create a directory here. A private file that this user can read is this user's own.
                if (HostMachine.IsPrivate(Path.Combine(directory, ControlSocket.FileName)) && ControlSocket.TryConnect(storage, directory, port) is { } channel)
                {
                    found.Add(new FoundBroker(directory, configs, channel, null));
                }
            }
            catch (Exception e) when (e is UnauthorizedAccessException or IOException)
            {
                // It is another user's, or it is being removed.
            }
        }

        if (found.Count > 1)
        {
            found.ForEach(broker => broker.Dispose());
            throw new IOException($"{found.Count} brokers run with --ephemeral. Choose one with --port.");
        }

        return found.FirstOrDefault();
    }
}
