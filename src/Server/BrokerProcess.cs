using System.Net.Sockets;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Brokers.Faults;
using Compat.Brokers.Health;
using Compat.Brokers.Hosting;
using Compat.Brokers.Logging;
using Compat.Brokers.Transport;
using Compat.Coordination.Connections;
using Compat.Images;
using Compat.Images.Containers;
using Compat.Images.ZooKeeper;
using Compat.Log;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Platform.Processes;
using Compat.Server.Commands;
using Compat.Server.Logging;
using Compat.Server.Machine;
using Compat.Server.Secure;
using Compat.Server.Settings;
using Compat.Server.Startup;
using Compat.Text.Settings;
using Compat.Web;
using Compat.Web.Console.Hosting;
using Compat.Web.Registry.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Compat.Server;

/// <summary>The process: from the command line to the exit code.</summary>
internal static class BrokerProcess
{
    private const int Success = 0;
    private const int Failure = 1;

    /// <summary>Runs the command and returns the exit code. A failure is reported as one line on <paramref name="error"/>.</summary>
    /// <param name="arguments">The command line.</param>
    /// <param name="output">Receives the log.</param>
    /// <param name="error">Receives startup errors.</param>
    /// <param name="onMachine">Replaces the broker's dependencies, for example with a faulty disk or clock.</param>
    public static async Task<int> RunAsync(
        IReadOnlyList<string> arguments, TextWriter output, TextWriter error, Func<BrokerOptions, BrokerOptions>? onMachine = null)
    {
        try
        {
            // The first argument selects the command before anything is built, so that no command pays for another one's options.
            Task<bool> running = arguments switch
            {
                [] => RunBrokerAsync(new CommandLine(), output, onMachine),
                _ => CommandLine.Parse(arguments, output) switch
                {
                    null => Task.FromResult(true),
                    { Servers: [_, ..] servers } => HealthCommand.RunAsync(servers, output, HostMachine.Time),
                    { ChecksHealth: true } line => HealthCommand.RunAsync(LoadConfigs(line, BrokerSettingsReader.Read(line).Inputs, temporary: null, SecureOf(line))[0], output, HostMachine.Time),
                    { IsDryRun: true } line => Task.FromResult(PrintSeedPlan(line, output)),
                    var line => RunBrokerAsync(line, output, onMachine),
                },
            };
            return await running ? Success : Failure;
        }
        catch (Exception e) when (e is FormatException or BrokerStartException or IOException or UnauthorizedAccessException)
        {
            Complain(error, e.Message, arguments is [BrokerCommands.Status, ..] ? $"compat {BrokerCommands.Status}" : "compat");
            return Failure;
        }
    }

    /// <summary>Reports a failure as one line.</summary>
    public static void Complain(TextWriter error, string message, string program = "compat")
    {
        try
        {
            error.WriteLine($"{program}: {LogText.Escape(message)}");
        }
        catch (IOException)
        {
            // Standard error is a file on a full device. The exit code still reports the failure.
        }
    }

    private static bool PrintSeedPlan(CommandLine line, TextWriter output)
    {
        ImageSettings image = BrokerSettingsReader.Read(line);
        SeedDryRun.Print(LoadConfigs(line, image.Inputs, temporary: null, SecureOf(line)), line.From, image.Topics, output);
        return true;
    }

    private static async Task<bool> RunBrokerAsync(CommandLine line, TextWriter output, Func<BrokerOptions, BrokerOptions>? onMachine)
    {
        ProcessMemory.KeepFlat();
        using var idleMemory = new IdleMemory(HostMachine.Time);
        using EphemeralDirectory? temporary = line.IsEphemeral ? EphemeralDirectory.Create(HostMachine.CreateStorage(), HostMachine.CreateTemporaryDirectory) : null;

        SecureStart? secure = SecureOf(line);
        ImageSettings image = BrokerSettingsReader.Read(line);
        using var container = ContainerStart.Detect(HostMachine.ReadEnvironment());
        using var reserved = new ReservedPorts();
        ConfigInputs inputs = container?.ReserveMetricsPort(container.AddDataDirectory(image.Inputs)) ?? image.Inputs;
        IReadOnlyList<BrokerConfig> configs = LoadConfigs(line, inputs, temporary?.Path, secure, reserved);
        bool isDefaultDirectory = (image.Inputs.Find("log.dirs") ?? image.Inputs.Find("log.dir")) is null;
        string? layoutWarning = temporary is null ? DataLayout.Check(configs, HostMachine.CreateStorage(), isDefaultDirectory) : null;
        var seed = SeedStart.Find(configs, line.From, image, container);
        if (temporary is null)
        {
            // The image's volume belongs to its user, who may share it with other containers.
            ProtectDirectories(configs, isOwn: isDefaultDirectory && container is null);
        }

        container?.LeaveRoot(configs, [.. seed?.Paths ?? [], .. image.Keytabs]);
        await (secure?.PrepareAsync(configs) ?? Task.CompletedTask);

        // Only disposal waits for the last lines.
        var levels = new LoggerLevels(LogLevel.Information);
        using var log = new LineLoggerProvider(output, HostMachine.Time, levels);
        IReadOnlyList<Broker> brokers = CreateBrokers(
            configs, image, container, seed?.Gate, temporary is not null, reserved, log, levels, secure, onMachine ?? (options => options));
        using IHost host = CreateHost((lifetime, signals) =>
            new BrokerService(brokers, lifetime, signals, log.CreateLogger<BrokerService>(), log, image, secure, container)
            {
                Seed = seed,
                LayoutWarning = layoutWarning,
                IsOnTerminal = output == Console.Out && !Console.IsOutputRedirected,
            });
        BrokerService service = host.Services.GetRequiredService<BrokerService>();
        using UsersFileWatch? watch = secure is { OwnsLoginModules: true } ? new(line, secure, () => service.Brokers, log.CreateLogger<BrokerService>()) : null;
        try
        {
            await host.RunAsync();
        }
        catch (OperationCanceledException)
        {
            // The process was told to stop during its start, for example while it waited for other controllers.
        }
        catch (BrokerStartException e) when (IsTakenByAnother(e))
        {
            int ports = configs.Sum(config => config.Listeners.Listeners.Count + config.Listeners.ControllerListeners.Count);
            int other = PortOption.Suggest(line.Port, ports, PortOption.IsFree);
            throw new BrokerStartException($"{e.Message.TrimEnd('.')}. To run a second broker, use --port {other}: each port has its own data directory unless log.dirs is set", e);
        }

        return service.Failure is null && !service.Brokers.Any(broker => broker.HasFailedLastFlush);
    }

    private static IHost CreateHost(Func<IHostApplicationLifetime, SignalLifetime, BrokerService> createService)
    {
        // The empty builder reads no appsettings.json and no DOTNET_ variables, which belong to the user's application.
        // The broker has no content files, but the host requires a directory that the user can access.
        var settings = new HostApplicationBuilderSettings { ContentRootPath = Path.GetPathRoot(AppContext.BaseDirectory) };
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings);
        builder.Services.AddSingleton<SignalLifetime>();
        builder.Services.AddSingleton<IHostLifetime>(services => services.GetRequiredService<SignalLifetime>());
        builder.Services.AddSingleton(services =>
            createService(services.GetRequiredService<IHostApplicationLifetime>(), services.GetRequiredService<SignalLifetime>()));
        builder.Services.AddHostedService(services => services.GetRequiredService<BrokerService>());
        return builder.Build();
    }

    private static void ProtectDirectories(IReadOnlyList<BrokerConfig> configs, bool isOwn)
    {
        IStorage storage = HostMachine.CreateStorage();
        foreach (string directory in configs.SelectMany(config => config.Storage.LogDirs))
        {
            try
            {
                EphemeralDirectory.Rescue(storage, directory);
                if (isOwn)
                {
                    HostMachine.CreatePrivateDirectory(directory);
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The broker reports a directory that it cannot use, with the remedy.
            }
        }
    }

    private static bool IsTakenByAnother(BrokerStartException failure) => failure.GetBaseException() switch
    {
        LogDirectoryException directory => directory.IsLocked,
        SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse } => failure.IsOfListener,
        _ => false,
    };

    /// <summary>The configuration of each broker in this process.</summary>
    public static IReadOnlyList<BrokerConfig> LoadConfigs(
        CommandLine line, ConfigInputs inputs, string? temporary, SecureStart? secure, ReservedPorts? reserved = null)
    {
        IEnumerable<string> directories = temporary is null ? [] : ["log.dirs", "metadata.log.dir"];
        inputs = secure?.Protect(inputs) ?? inputs;
        inputs = inputs with { Overrides = [.. inputs.Overrides, .. directories.Select(name => new ConfigAssignment(name, temporary!, "--ephemeral"))] };
        inputs = FlushOptions.Apply(inputs, line) with { IsForDevelopment = true };
        inputs = line.Port is { } port ? PortOption.Apply(inputs, port) : inputs;
        IReadOnlyList<BrokerConfig> configs = line.Brokers == 1
            ? [BrokerConfig.Load(inputs)]
            : LocalCluster.Configure(inputs, line.Brokers, HostMachine.CreateStorage(), HostMachine.CreateRandom(), reserved: reserved);
        return secure is not null && configs[0].Listeners.Listeners.FirstOrDefault(listener => listener.Protocol == SecurityProtocol.Plaintext) is { } open
            ? throw new ConfigException("listeners", open.ToString(), $"with --secure no listener may be PLAINTEXT; write {open.Name}:SASL_SSL in listener.security.protocol.map")
            : configs;
    }

    private static SecureStart? SecureOf(CommandLine line)
    {
        IReadOnlyDictionary<string, string> environment = HostMachine.ReadEnvironment();
        if (SecureUsers.Read(line, environment) is not { Count: > 0 } users)
        {
            bool hasSecret = environment.GetValueOrDefault(ClusterSecret.Variable, "").Length > 0;
            return hasSecret && !line.ChecksHealth ? throw new FormatException($"{ClusterSecret.Variable} is set, so the broker needs --secure") : null;
        }

        return new SecureStart(users, new SettingFiles(), HostMachine.Time)
        {
            HasAwsIam = line.HasAwsIam,
            Secret = ClusterSecret.Read(line.ClusterSecretFile, environment),
            CertificateFolder = line.CertificateFolder is { } folder ? Path.GetFullPath(HostMachine.Paths.Resolve(folder)) : null,
        };
    }

    private static IReadOnlyList<Broker> CreateBrokers(
        IReadOnlyList<BrokerConfig> configs, ImageSettings image, ContainerStart? container, StartGate? gate, bool isEphemeral,
        ReservedPorts reserved, ILoggerFactory loggers, LoggerLevels levels, SecureStart? secure, Func<BrokerOptions, BrokerOptions> onMachine)
    {
        // One list, so that a fault for all brokers has one count of hits.
        FaultList? faults = configs.Count > 1 && configs[0].Metrics.AllowsFaults ? new FaultList { IsOfCluster = true } : null;
        var connections = new ProcessConnections();
        return [.. configs.Select(config => new Broker(onMachine(new BrokerOptions
        {
            Config = config,
            Storage = HostMachine.CreateStorage(),
            Time = HostMachine.Time,
            CreateRandom = HostMachine.CreateRandom,
            Loggers = configs.Count == 1 ? loggers : new NodeLoggers(loggers, config.Node.NodeId),
            LoggerLevels = levels,
            CreateRequestMeter = static () => new PrometheusMeter(),
            // A lambda, because a method group would load the assembly now.
            CreateHttpServer = static broker => MetricsSite.Create(broker),
            CreateRegistry = static host => RegistrySite.Create(host),
            CreateConsole = static host => ConsoleSite.Create(host),
            CreateDiscovery = static (options, dialer) => new ZooKeeperDiscovery(options, dialer),
            Gate = gate,
            LoginModules = secure is { OwnsLoginModules: true } ? () => secure.LoginModules : null,
            IsEphemeral = isEphemeral,
            NewClusterId = image.NewClusterId,
            IsLocalClient = container?.FindLocalClients(config),
            MaxOpenFiles = OpenFiles.Limit / configs.Count,
            Faults = faults,
            Connections = connections,
            ReservedPorts = reserved,
        })))];
    }
}
