using System.Net;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Brokers.Platform;
using Compat.Platform;

namespace Compat.Images.Containers;

/// <summary>What a broker does only in the default image: it finds the data volume and stops being root.</summary>
public sealed class ContainerStart : IDisposable
{
    private const string Origin = "the image";
    private const string InitFolder = "/docker-entrypoint-initdb.d";
    private const int MetricsPort = 9404;

    private readonly List<string> _warnings = [];
    private readonly SettingFiles _files = new();
    private readonly bool _isPod;
    private IDisposable? _reservation;

    private ContainerStart(bool isPod) => _isPod = isPod;

    /// <summary>Lines for the log.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>Null outside the default image, which sets <c>COMPAT_IMAGE</c>.</summary>
    public static ContainerStart? Detect(IReadOnlyDictionary<string, string> environment) =>
        environment.GetValueOrDefault("COMPAT_IMAGE") is { Length: > 0 } && OperatingSystem.IsLinux() ? new ContainerStart(environment.ContainsKey("KUBERNETES_SERVICE_HOST")) : null;

    /// <summary>One line with the words that Testcontainers and scripts wait for in the log of the replaced images.</summary>
    public static string DescribeReady(int nodeId) =>
        $"For scripts that wait for Kafka's log: [KafkaServer id={nodeId}] started (kafka.server.KafkaServer); Transitioning from RECOVERY to RUNNING; Kafka Server started";

    /// <summary>The default of init.from: the folder that database images load, if it exists.</summary>
    public static IReadOnlyList<string> FindInitFolder() => HostMachine.CreateStorage().DirectoryExists(InitFolder) ? [InitFolder] : [];

    /// <summary>The inputs with a data directory, unless they name one.</summary>
    public ConfigInputs AddDataDirectory(ConfigInputs inputs)
    {
        // Earlier images set KAFKA_LOG_DIRS to their volume, which overrode a mounted file. Their data must still be found.
        if (ContainerSystem.HasData(DataVolume.Own))
        {
            return inputs with { Environment = [new("log.dirs", DataVolume.Own, Origin), .. inputs.Environment] };
        }

        return (inputs.Find("log.dirs") ?? inputs.Find("log.dir")) is not null ? inputs : inputs with
        {
            File = [new("log.dirs", DataVolume.Select(_files.ReadText("/proc/self/mountinfo"), Dns.GetHostName(), ContainerSystem.HasData), Origin), .. inputs.File],
        };
    }

    /// <summary>The inputs without the image's metrics port if that is taken, as by another broker on the host's network.</summary>
    public ConfigInputs ReserveMetricsPort(ConfigInputs inputs)
    {
        if (inputs.Find("metrics.port")?.Value != $"{MetricsPort}" || (_reservation ??= ContainerSystem.TryReserve(MetricsPort)) is not null)
        {
            return inputs;
        }

        _warnings.Add($"Port {MetricsPort} is taken, so health and metrics are served on a free port; set KAFKA_METRICS_PORT to choose one");
        return inputs with { Overrides = [.. inputs.Overrides, new("metrics.port", "0", Origin)] };
    }

    /// <summary>
    /// Decides from a client's address and the dialled one whether the client is told localhost; null if the settings configure addresses. Without them,
    /// Apache's image advertises localhost to all clients. Other containers cannot use that, so they are told the address that they dialled.
    /// </summary>
    public Func<IPAddress, IPAddress, bool>? FindLocalClients(BrokerConfig config)
    {
        if (config.IsSet("listeners") || config.IsSet("advertised.listeners") || config.IsSet("zookeeper.connect"))
        {
            return null;
        }

        // A pod's gateway also forwards the connections of other pods.
        const string Routes = "/proc/net/route";
        return new PublishedPorts(_isPod || !_files.Exists(Routes) ? "" : _files.ReadText(Routes)).IsLocal;
    }

    /// <summary>Changes to a user without privileges who owns the data directories. Does nothing if the container was given a user, including root.</summary>
    public void LeaveRoot(IReadOnlyList<BrokerConfig> configs, IReadOnlyList<string> otherFiles)
    {
        // The image starts as root with its own group. A file that asks for root gets the group 0.
        if (ContainerSystem.Identity != (0, BrokerUser.Own))
        {
            return;
        }

        string[] directories = [.. configs.SelectMany(config => config.Storage.LogDirs.Append(config.Storage.MetadataLogDir)).OfType<string>().Distinct()];

        // The brokers of one process have their directories in a common one, where --secure writes its certificates.
        directories = configs.Count > 1 ? [.. directories.Select(path => Path.GetDirectoryName(path)!).Distinct()] : directories;
        string[] files = [.. configs[0].Static.Values.Where(value => value.StartsWith('/') && _files.Exists(value) && !directories.Contains(Path.GetDirectoryName(value))), .. otherFiles];
        try
        {
            var user = BrokerUser.Select(directories, files, path => ContainerSystem.OwnerOf(path));
            Array.ForEach(directories, user.TakeOver);
            ContainerSystem.Become(user.User, user.Group);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _warnings.Add($"The broker runs as root, because {e.Message}. To avoid that, give the container a user who owns these files");
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _reservation?.Dispose();
}
