using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

namespace Compat.Log.Configuration;

/// <summary>The catalog of topic settings: those that <see cref="LogConfig"/> declares, and those without effect.</summary>
public static class TopicConfigs
{
    private const string RemoteStorageEnable = "remote.storage.enable";
    private const string RemovedReason = "Kafka 4 removed the setting";

    /// <summary>All topic settings.</summary>
    public static ConfigCatalog Catalog { get; } = new(SettingReader.Collect(read =>
    {
        _ = new LogConfig(read);
        DeclareUnused(read);
    }));

    /// <summary>Whether a topic's own settings enable remote storage, which this broker does not have.</summary>
    public static bool WantRemoteStorage(IReadOnlyDictionary<string, string> values) =>
        values.TryGetValue(RemoteStorageEnable, out string? enable) && enable.Trim().Equals("true", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a setting is one of Kafka 3 that Kafka 4 refuses.</summary>
    public static bool IsRemoved(string name) => Catalog.TryGet(name, out ConfigDefinition? definition) && definition.Effect.Reason == RemovedReason;

    /// <summary>Declares the topic settings without effect.</summary>
    public static void DeclareUnused(SettingReader read)
    {
        SettingReader unused = read.WithoutEffect("remote storage is not supported");
        unused.Topic().Bool(RemoteStorageEnable, false,
            "Whether closed segments are copied to remote storage. The broker rejects true while remote.log.storage.system.enable is false.");
        unused.Topic("log.local.retention.ms").Long("local.retention.ms", -2, AtLeast(-2),
            "Age in milliseconds after which a copied segment is deleted from local disk; -2 uses retention.ms.");
        unused.Topic("log.local.retention.bytes").Long("local.retention.bytes", -2, AtLeast(-2),
            "Size in bytes above which copied segments are deleted from local disk; -2 uses retention.bytes.");
        unused.Topic().Bool("remote.log.copy.disable", false,
            "Whether copying to remote storage is disabled. Existing remote data stays readable.");
        unused.Topic("log.remote.copy.lag.ms").Long("remote.copy.lag.ms", 0, AtLeast(-1),
            "Age in milliseconds at which a closed segment can be copied; -1 uses the local retention time.");
        unused.Topic("log.remote.copy.lag.bytes").Long("remote.copy.lag.bytes", -1, AtLeast(-1),
            "Bytes of newer local data required before a closed segment can be copied; -1 uses the local retention size.");
        unused.Topic().Bool("remote.log.delete.on.disable", false,
            "Whether remote data is deleted when remote storage is switched off for the topic.");

        // Internal, so that only a topic that sets them lists them.
        SettingReader removed = read.WithoutEffect(RemovedReason).Topic().Internal;
        removed.Text("message.format.version", "3.0-IV1", null, "Format of stored messages before Kafka 3.");
        removed.Long("message.timestamp.difference.max.ms", long.MaxValue, AtLeast(0),
            "Replaced by message.timestamp.before.max.ms and message.timestamp.after.max.ms.");
        removed.Bool("message.downconversion.enable", true, "Whether Kafka 3 converts records for old consumers.");
    }
}
