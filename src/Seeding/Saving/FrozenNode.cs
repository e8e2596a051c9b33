using Compat.Wire;

namespace Compat.Seeding.Saving;

/// <summary>The facts about a node that tell a lost log from one that has not been created yet.</summary>
internal sealed class FrozenNode
{
    /// <summary>The ids of the log directories that were read.</summary>
    public HashSet<Uuid> Directories { get; } = [];

    /// <summary>Whether the running node has an offline log directory.</summary>
    public bool HasOfflineDirectory { get; init; }

    /// <summary>Partitions that are known to have records on this node, whether or not their log was found.</summary>
    public HashSet<TopicPartition> WithRecords { get; } = [];
}
