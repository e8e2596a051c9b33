namespace Compat.Log.Damage;

/// <summary>What happens to the records of a log that is copied again.</summary>
internal enum OldRecords
{
    /// <summary>They are deleted, because the leader has a verified copy and the disk has no room.</summary>
    Deleted,

    /// <summary>They stay until the replica is in sync, or until their space is needed.</summary>
    KeptUntilInSync,

    /// <summary>They stay until an operator deletes them, because the leader may lack some.</summary>
    Kept,
}
