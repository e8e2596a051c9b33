using Compat.Text.Settings;
using Compat.Wire;

namespace Compat.Log;

/// <summary>The settings of the log directories, and the node that owns them.</summary>
public sealed record LogManagerOptions(SettingReader Read = default) : StorageConfig(Read)
{
    /// <summary>Whether other nodes also have the metadata, so that this node can recover from losing it.</summary>
    public bool HasOtherNodes { get; init; }

    /// <summary>The cluster id, which is written to a new <c>meta.properties</c>.</summary>
    public required string ClusterId { get; init; }

    /// <summary>The node id, which is written to a new <c>meta.properties</c>.</summary>
    public required int NodeId { get; init; }

    /// <summary>Whether closing flushes everything, including the clean shutdown marker. False for temporary directories.</summary>
    public bool FlushOnClose { get; init; } = true;
}

/// <summary>The identity of a log that was found at startup.</summary>
/// <param name="TopicPartition">The partition, from the directory's name.</param>
/// <param name="TopicId">The topic id stored in the directory; zero if there is none.</param>
/// <param name="DirectoryId">Its log directory's id if another directory has a log of the same partition; otherwise zero.</param>
public readonly record struct FoundLog(TopicPartition TopicPartition, Uuid TopicId, Uuid DirectoryId = default)
{
    /// <summary>The leader epoch of its first record if a power failure has taken its topic id; otherwise null.</summary>
    internal int? LeaderEpochWithoutId { get; init; }
}
