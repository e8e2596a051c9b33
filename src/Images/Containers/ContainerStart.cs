using System.Net;
using System.Text;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Platform;
using Compat.Platform.Files;
using Compat.Platform.Processes;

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
        environment.GetValueOrDefault("COMPAT_IMAGE") is { Length: > 0 } && Capabilities.CanRunInImage ? new ContainerStart(environment.ContainsKey("KUBERNETES_SERVICE_HOST")) : null;

    /// <summary>One line with the words that Testcontainers and scripts wait for in the log of the replaced images.</summary>
    public static string DescribeReady(int nodeId) =>
        "For scripts that wait for Redpanda's log: Started Kafka API server; Successfully started Redpanda! "
        + $"For scripts that wait for Kafka's log: [KafkaServer id={nodeId}] started (kafka.server.KafkaServer); "
        + "Transitioning from RECOVERY to RUNNING; Kafka Server started";

    /// <summary>The default of init.from: the folder that database images load, if it exists.</summary>
    public static IReadOnlyList<string> FindInitFolder() => HostMachine.CreateStorage().DirectoryExists(InitFolder) ? [InitFolder] : [];

    /// <summary>The inputs with a data directory. If that is on a new volume, the anonymous volume's data moves there first.</summary>
    /// <exception cref="IOException">The data cannot be moved.</exception>
    public ConfigInputs AddDataDirectory(ConfigInputs inputs, bool mayMove = true)
    {
        // The path of an unrelated mount may have any bytes.
        string mounts = Encoding.UTF8.GetString(_files.Read("/proc/self/mountinfo"));
        var volume = new DataVolume(Mount.Parse(mounts), Dns.GetHostName(), ContainerSystem.HasData);
        inputs = volume.AddTo(inputs);
        string directory = DataVolume.SettingIn(inputs)!.Value;
        string? target = volume.FindMoveTarget(inputs);

        if (!mayMove && volume.KeepInPlace(inputs) is { } unmoved)
        {
            return unmoved;
        }

        try
        {
            var move = new DataMove(HostMachine.CreateStorage(), DataVolume.Own, target ?? directory);
            move.Resume();
            if (target is not null && move.TryMove())
            {
                _warnings.Add($"The data has moved from the anonymous volume at {DataVolume.Own} to {target}");
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new IOException(
                $"Moving the data from {DataVolume.Own} to {directory} has failed, and nothing is lost: {e.Message.TrimEnd('.')}. "
                + "Check the free space and the owners of both volumes, and start the container again", e);
        }

        if (volume.HasAnonymousData && !directory.Contains(DataVolume.Own, StringComparison.Ordinal))
        {
            _warnings.Add($"The broker uses {directory}, and not the other data in the anonymous volume at {DataVolume.Own}. "
                + $"To use that data, set KAFKA_LOG_DIRS={DataVolume.Own} before you remove the container");
        }

        return inputs;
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

    /// <summary>Changes to a user without privileges who owns the data directories. A user that the container was given stays.</summary>
    /// <exception cref="IOException">The broker's user may not write to its data.</exception>
    public void LeaveRoot(IReadOnlyList<BrokerConfig> configs, IReadOnlyList<string> otherFiles)
    {
        string[] directories = [.. configs.SelectMany(config => config.Storage.LogDirs.Append(config.Storage.MetadataLogDir)).OfType<string>().Distinct()];

        // The brokers of one process have their directories in a common one, where --secure writes its certificates.
        directories = configs.Count > 1 ? [.. directories.Select(path => Path.GetDirectoryName(path)!).Distinct()] : directories;

        // The image starts as root with its own group. A file that asks for root gets the group 0.
        if (ContainerSystem.Identity != (0, BrokerUser.Own))
        {
            BrokerUser.CheckAccess(configs[0].Storage.LogDirs);
            return;
        }

        string[] files = [.. configs[0].Static.Values.Where(value => value.StartsWith('/') && _files.Exists(value) && !directories.Contains(Path.GetDirectoryName(value))), .. otherFiles];
        try
        {
            var user = BrokerUser.Select(directories, files, path => ContainerSystem.OwnerOf(path));
            Array.ForEach(directories, user.TakeOver);
            ContainerSystem.Become(user.User, user.Group);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            BrokerUser.CheckAccess(configs[0].Storage.LogDirs);
            _warnings.Add($"The broker runs as root, because {e.Message}. To avoid that, give the container a user who owns these files");
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _reservation?.Dispose();
}
