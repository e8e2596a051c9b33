using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Configuration.Sources;
using Compat.Client.Peers;
using Compat.Images;
using Compat.Images.Containers;
using Compat.Platform.Processes;
using Compat.Tools.Framework;

namespace Compat.Server.Settings;

/// <summary>Reads a settings file for kafka-storage as a broker in the same environment would.</summary>
internal static class NodeSettingsReader
{
    /// <exception cref="FormatException">The settings are invalid.</exception>
    public static NodeSettings Read(string file, string text, IReadOnlyDictionary<string, string> environment)
    {
        ConfigInputs inputs = new ImageSettings(new ImageInputs(InputsOf(PropertiesText.Parse(text, file), environment), environment) { HasOwnFile = true }).Inputs;
        using var container = ContainerStart.Detect(environment);
        inputs = container?.AddDataDirectory(inputs, mayMove: false) ?? inputs;

        // A broker has a default for it. But a file without it is more likely the wrong file, such as one for ZooKeeper mode. The image's own file has no settings.
        if (container is null && inputs.Find("process.roles") is null)
        {
            throw new FormatException("Missing required configuration \"process.roles\" which has no default value.");
        }

        NodeLayout config = BrokerConfig.LoadLayout(inputs);
        string metadata = config.Storage.MetadataLogDir ?? config.Storage.LogDirs[0];
        string[] settings = ["log.dirs", "log.dir", "metadata.log.dir"];
        string[] names = [.. settings.SelectMany(name => config.Static.GetValueOrDefault(name, "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))];
        return new NodeSettings
        {
            NodeId = config.Node.NodeId,
            IsController = config.Node.IsController,
            HasStaticVoters = config.Quorum.Voters.Count > 0,
            Directories = config.Storage.LogDirs.Append(metadata).Distinct().ToDictionary(path => path, path => Array.Find(names, name => Path.GetFullPath(name) == path) ?? path),
            MetadataDirectory = metadata,
            ControllerListener = config.Quorum.ListenerName,
            ControllerEndpoints = [.. config.Listeners.ControllerListeners.Select(listener => EndpointOf(listener, config.Listeners.AdvertisedControllers.GetValueOrDefault(listener.Name)))],
        };
    }

    /// <summary>The settings of a file on this machine.</summary>
    public static ConfigInputs InputsOf(IReadOnlyList<ConfigAssignment> file, IReadOnlyDictionary<string, string> environment) =>
        new() { Host = HostMachine.DetectProfile(environment), Paths = HostMachine.Paths, File = file };

    // A running voter publishes its real address, so localhost is only a placeholder, as in Kafka.
    private static BrokerEndpoint EndpointOf(ListenerEndpoint bound, ListenerEndpoint? advertised) => new(
        bound.Name, advertised?.Host ?? (bound.IsEveryAddress ? "localhost" : bound.Host!), advertised is { Port: > 0 } ? advertised.Port : bound.Port, (short)bound.Protocol);
}
