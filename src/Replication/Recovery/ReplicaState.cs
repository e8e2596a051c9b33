namespace Compat.Replication.Recovery;

/// <summary>The states of healing. The project's README has their transitions.</summary>
internal enum ReplicaState
{
    /// <summary>No loss is known.</summary>
    Whole,

    /// <summary>The log may end too early. Its records are whole.</summary>
    Short,

    /// <summary>The log must be copied again: it has a hole or a corrupt batch, is an old compacted copy, or was withdrawn for an unknown reason.</summary>
    Damaged,

    /// <summary>The log was emptied, and is not in sync yet.</summary>
    Copying,

    /// <summary>The log is damaged and serves, because no other replica can be whole.</summary>
    Tolerated,
}
