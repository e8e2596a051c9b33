namespace Compat.Log.Checkpoints;

/// <summary>The condition in which a checkpoint of offsets was found.</summary>
internal enum CheckpointState
{
    /// <summary>The file matches its checksum.</summary>
    Verified,

    /// <summary>The file is well-formed and has no checksum.</summary>
    Unverified,

    /// <summary>The file ends before its number of entries. Apache Kafka creates an empty one at its first start.</summary>
    Empty,

    /// <summary>There is no file.</summary>
    Missing,

    /// <summary>The file is malformed or does not match its checksum, so none of its offsets counts.</summary>
    Damaged,
}
