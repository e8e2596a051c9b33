using System.Globalization;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Brokers.Hosting;
using Compat.Platform.Files;
using Compat.Platform.Processes;
using Compat.Text.Settings;

namespace Compat.Testing.Cluster;

/// <summary>The broker settings of a test. The test's own values override the defaults for tests, which override the broker's defaults.</summary>
internal static class ClusterConfigs
{
    private const string MemoryDirectory = "/data";

    /// <summary>The configuration of each broker.</summary>
    public static IReadOnlyList<BrokerConfig> Create(TestKafkaOptions options)
    {
        ConfigInputs inputs = InternalListeners.AreNeeded(options) ? InternalListeners.AddTo(Inputs(options)) : Inputs(options);
        return options.Brokers == 1
            ? [BrokerConfig.Load(inputs)]
            : LocalCluster.Configure(inputs, options.Brokers, StorageOf(options, HostMachine.Time), HostMachine.CreateRandom(), options.Racks);
    }

    /// <summary>The storage for the data: the real file system, or a new one in memory.</summary>
    public static IStorage StorageOf(TestKafkaOptions options, TimeProvider time, IMemoryLimit? limit = null) =>
        options.DataDirectory is null ? new MemoryStorage(time, limit) : HostMachine.CreateStorage();

    private static ConfigInputs Inputs(TestKafkaOptions options)
    {
        string directory = options.DataDirectory ?? MemoryDirectory;
        string clients = $"PLAINTEXT://localhost:{options.Port ?? 0}";
        string coordinators = options.Brokers.ToString(CultureInfo.InvariantCulture);
        var settings = new Dictionary<string, string>
        {
            ["listeners"] = options.Brokers == 1 ? clients : $"{clients},CONTROLLER://localhost:{ClusterNetwork.FirstPortOfControllers}",
            ["log.dirs"] = directory,
            // A jump of the clock would otherwise close every connection that is idle at that moment.
            ["connections.max.idle.ms"] = "-1",
            // Controllers that start together may split the vote. In memory, they can retry quickly.
            ["controller.quorum.election.backoff.max.ms"] = "50",
            // One partition per broker. Tests have few groups, and creating fifty partitions takes longer than most tests.
            ["offsets.topic.num.partitions"] = coordinators,
            ["transaction.state.log.num.partitions"] = coordinators,
            ["share.coordinator.state.topic.num.partitions"] = coordinators,
        };
        if (options.Brokers > 1)
        {
            // Kafka's default. A test that stops two of three brokers can go on writing.
            settings["min.insync.replicas"] = "1";
        }

        if (options.Racks.Count > 0)
        {
            // A single broker gets the first rack. LocalCluster assigns the racks of several.
            settings["broker.rack"] = options.Racks[0];

            // A test that sets racks expects consumers to read from the nearest replica.
            settings["replica.selector.class"] = "org.apache.kafka.common.replica.RackAwareReplicaSelector";
        }

        if (options.Release >= KafkaRelease.V4_0)
        {
            settings["legacy.requests.enable"] = "false";
        }

        ConfigAssignment[] given = [.. options.Settings.Select(setting => new ConfigAssignment(setting.Key.Trim(), setting.Value, options.OriginOfSettings))];
        RefuseMisspelt(given);
        var inputs = new ConfigInputs
        {
            Host = new HostProfile(IsContainer: false, directory),
            Paths = HostMachine.Paths,
            IsDataDisposable = true,
            Overrides = [.. settings.Select(setting => new ConfigAssignment(setting.Key, setting.Value, nameof(TestKafka))), .. given],
        };
        inputs = FixedPort.ApplyTo(inputs, options.Port);
        if (inputs.Find("authorizer.class.name") is null)
        {
            return inputs;
        }

        // The test's own requests are exempt from ACLs.
        ConfigAssignment super = inputs.Find("super.users") ?? new("super.users", "", nameof(TestKafka));
        return inputs with { Overrides = [.. inputs.Overrides, super with { Value = $"{super.Value};{ClusterClient.Principal}".TrimStart(';') }] };
    }

    /// <summary>A test has no log by default, so the broker's warning would go unseen. Names that resemble no setting may be a plugin's and stay a warning.</summary>
    private static void RefuseMisspelt(ConfigAssignment[] given)
    {
        foreach (ConfigAssignment assignment in given)
        {
            if (SettingNames.Find(assignment.Name) is null && SettingNames.Suggest(assignment.Name) is { } meant)
            {
                throw new ConfigException($"Unknown configuration {assignment.Name} ({assignment.Origin}); did you mean {meant}?") { Name = assignment.Name };
            }
        }
    }
}
