using Compat.Platform.Settings;
using Compat.Wire;

namespace Compat.Log;

/// <summary>The settings of the log directories, and the node that owns them.</summary>
public sealed record LogManagerOptions(SettingReader Read = default) : StorageConfig(Read)
{
    /// <summary>Whether other nodes have the metadata, too, so that this one may have lost it.</summary>
    public bool IsAmongOthers { get; init; }

    /// <summary>The cluster's id, as <c>meta.properties</c> of a directory that has none will say it.</summary>
    public required string ClusterId { get; init; }

    /// <summary>The node's id, likewise.</summary>
    public required int NodeId { get; init; }

    /// <summary>
    /// Whether closing makes everything durable, and with it the promise of a clean shutdown. False for directories that
    /// are thrown away at the end.
    /// </summary>
    public bool FlushOnClose { get; init; } = true;
}

/// <summary>What is known of a log that a start finds.</summary>
/// <param name="TopicPartition">Whose it is, by the directory's name.</param>
/// <param name="TopicId">The topic's id that the directory says; zero when it says none.</param>
/// <param name="DirectoryId">The log directory that it is in, if another has a log of the same partition and only one can count; else zero.</param>
public readonly record struct FoundLog(TopicPartition TopicPartition, Uuid TopicId, Uuid DirectoryId = default);
