using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Images.Containers;
using Compat.Platform.Files;
using Compat.Platform.Processes;
using Compat.Seeding.Saving;
using Compat.Server.Commands;
using Compat.Server.Machine;
using Compat.Server.Settings;

namespace Compat.Server.States;

/// <summary>
/// Finds the broker that a save or a restore means. A named directory decides. A named port means the broker that runs there, and its
/// default directory only if nothing listens. With neither, only the default directory or an ephemeral broker is used.
/// </summary>
internal sealed class BrokerFinder
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ControlDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(20);

    private readonly IStorage _storage = HostMachine.CreateStorage();
    private readonly CommandLine _line;
    private readonly LocalAddress? _server;
    private readonly IReadOnlyList<BrokerConfig> _configs;
    private readonly string _root;
    private readonly string? _defaultOfServer;
    private readonly bool _isDirectoryNamed;

    /// <summary>Reads the settings as a start with the same options does.</summary>
    /// <param name="line">The broker's options.</param>
    /// <param name="server">The value of <c>--bootstrap-server</c>, which means a running broker.</param>
    public BrokerFinder(CommandLine line, LocalAddress? server)
    {
        _line = line;
        _server = server;
        ConfigInputs inputs = BrokerSettingsReader.Read(line).Inputs;
        using var container = ContainerStart.Detect(HostMachine.ReadEnvironment());
        _configs = BrokerProcess.LoadConfigs(line, container?.AddDataDirectory(inputs) ?? inputs, temporary: null, secure: null);
        _root = SharedDirectory.RootOf(_configs);
        _isDirectoryNamed = (inputs.Find("log.dirs") ?? inputs.Find("log.dir")) is not null;

        // Each port has its own default directory, but the port may also be that of another listener of the usual broker.
        if (server is not null)
        {
            _defaultOfServer = PortOption.Apply(inputs, server.Port).Host.DataDirectory;
        }
    }

    private int? GivenPort => _line.Port is > 0 ? _line.Port : null;

    private bool IsPortNamed => _server is not null || GivenPort is not null;

    /// <summary>Finds the broker. It waits for one that is starting or stopping.</summary>
    /// <param name="creates">Whether to create a missing directory.</param>
    /// <exception cref="IOException">There is no such broker, or it is another user's.</exception>
    public FoundBroker Find(bool creates)
    {
        if (_server?.IsOnThisMachine() == false)
        {
            throw new OtherClusterException(_server.ToString());
        }

        if (_line.IsEphemeral)
        {
            int? port = _server?.Port ?? GivenPort;
            string place = port is null ? "" : $" on port {port}";
            return FindEphemeral(port) ?? throw new IOException($"No broker of this user runs with --ephemeral{place}.");
        }

        try
        {
            if (_server is null)
            {
                return FindByOptions(creates);
            }

            return FindAt(_server)
                ?? throw new IOException(
                    $"No broker runs at {_server}. For a stopped broker, give its --port, --config or --override instead.");
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException($"Only the owner of {_root} may save or restore it.", e);
        }
    }

    private FoundBroker FindByOptions(bool creates)
    {
        long start = HostMachine.Time.GetTimestamp();
        while (HostMachine.Time.GetElapsedTime(start) < Patience)
        {
            if (FindRunning() is { } running)
            {
                return running;
            }

            if (creates)
            {
                Action<string> create = _isDirectoryNamed ? _storage.CreateDirectoryDurably : HostMachine.CreatePrivateDirectory;
                create(_configs[0].Storage.LogDirs[0]);
            }

            if (StoppedCluster.TryFind(_storage, _configs) is { } stopped)
            {
                return new FoundBroker(stopped.Home, _configs, null, stopped);
            }

            Task.Delay(RetryDelay, HostMachine.Time).Wait();
        }

        throw new IOException($"{_root} is in use by a process that has not responded for {Patience.TotalSeconds} s. "
            + "If the broker runs in a container, run this command there.");
    }

    private FoundBroker? FindRunning()
    {
        if (_isDirectoryNamed || _configs[0].Listeners.Listeners is not [{ Port: > 0 } listener, ..])
        {
            return ConnectToOwn(port: null);
        }

        var address = new LocalAddress(listener.IsEveryAddress ? "localhost" : listener.Host!, listener.Port);
        return ConnectToOwn(GivenPort) ?? FindAt(address) ?? ConnectToOwn(port: null);
    }

    /// <summary>The broker that runs on the directory of the settings.</summary>
    private FoundBroker? ConnectToOwn(int? port)
    {
        // --brokers N never means the single broker beside them.
        List<string> directories = _configs.Count == 1 ? WithBrokers(_root) : [Path.GetFullPath(_configs[0].Storage.LogDirs[0])];
        return directories.Select(directory => Connect(directory, port)).FirstOrDefault(found => found is not null);
    }

    /// <summary>The broker at an address; null if nothing listens there.</summary>
    private FoundBroker? FindAt(LocalAddress address)
    {
        List<string>? reported = address.IsOnThisMachine() ? address.ReadLogDirectoriesAsync().GetAwaiter().GetResult() : null;
        if (reported is null)
        {
            // A broker does not listen during another restore.
            return _server is null ? FindEphemeral(address.Port) : null;
        }

        // A broker opens its control socket just after its listeners.
        long start = HostMachine.Time.GetTimestamp();
        while (true)
        {
            if (ConnectToListener(address.Port, reported) is { } found)
            {
                return found;
            }

            if (HostMachine.Time.GetElapsedTime(start) > ControlDelay)
            {
                // A forwarded port leads to a broker whose directories are on another machine.
                bool isElsewhere = _server is not null && !_isDirectoryNamed && reported.Count > 0 && !reported.Exists(_storage.DirectoryExists);
                throw isElsewhere ? new OtherClusterException(address.ToString()) : new IOException(DescribeStranger(address, reported));
            }

            Task.Delay(RetryDelay, HostMachine.Time).Wait();
        }
    }

    private string DescribeStranger(LocalAddress address, List<string> reported)
    {
        string who = reported.Count > 0 ? $"The broker at {address} has its data in {reported[0]}" : $"A process listens at {address}";
        if (reported.Count > 0 && !IsPortNamed)
        {
            return $"{who}, but this command's default directory is {_root}. "
                + $"Give -b {address.Port} for the running broker, or --override log.dirs=DIRECTORY for a stopped one.";
        }

        return $"{who}, and this command cannot reach it with these options. Give the broker's own --config or "
            + "--override log.dirs=DIRECTORY, and run the command as its user and in its container. "
            + $"For a stopped broker, name its directory in the same way, such as {_root}. For a cluster with logins, add --command-config.";
    }

    private FoundBroker? ConnectToListener(int port, List<string> reported)
    {
        if (_isDirectoryNamed)
        {
            return ConnectToOwn(port);
        }

        if (!IsPortNamed)
        {
            // A broker with another data directory may be that of another project, which only has the same default port.
            return ConnectToOwn(port) ?? FindEphemeral(port);
        }

        if (reported.Count == 0)
        {
            return ConnectToOwn(port) ?? ConnectToPrivate(_defaultOfServer, port) ?? FindEphemeral(port);
        }

        foreach (string directory in reported)
        {
            // The first broker of --brokers N has the control file of all.
            bool isNumbered = Path.GetFileName(directory).All(char.IsAsciiDigit);
            if (ConnectToPrivate(isNumbered ? Path.GetDirectoryName(directory) : directory, port) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    private FoundBroker? FindEphemeral(int? port)
    {
        List<FoundBroker> found = [.. EphemeralDirectory.FindAll(_storage, Path.GetTempPath())
            .Select(directory => ConnectToPrivate(directory, port))
            .OfType<FoundBroker>()];
        if (found.Count > 1)
        {
            found.ForEach(broker => broker.Dispose());
            throw new IOException($"{found.Count} brokers run with --ephemeral. Choose one with --port.");
        }

        return found.FirstOrDefault();
    }

    /// <summary>
    /// The broker of a directory that any user may have created. A private file that this user can read is this user's own.
    /// </summary>
    private FoundBroker? ConnectToPrivate(string? root, int? port)
    {
        if (root is null)
        {
            return null;
        }

        try
        {
            foreach (string directory in WithBrokers(root))
            {
                string file = Path.Combine(directory, ControlSocket.FileName);
                bool isExcluded = _configs.Count > 1 && directory == root;
                if (!isExcluded && _storage.FileExists(file) && HostMachine.IsPrivate(file) && Connect(directory, port) is { } found)
                {
                    return found;
                }
            }
        }
        catch (Exception e) when (e is UnauthorizedAccessException or IOException)
        {
            // It is another user's, or it is being removed.
        }

        return null;
    }

    private List<string> WithBrokers(string root) => [root, .. SharedDirectory.BrokersIn(_storage, root)];

    private FoundBroker? Connect(string directory, int? port) =>
        ControlSocket.TryConnect(_storage, directory, port) is { } channel ? new FoundBroker(directory, _configs, channel, null) : null;
}
