namespace Compat.Log;

/// <summary>The origin of an append. It determines the validation and whether offsets are already assigned.</summary>
public enum AppendOrigin
{
    /// <summary>A producer. The append is fully validated.</summary>
    Client,

    /// <summary>A coordinator of this broker. Control records are allowed, and neither sequence numbers nor the batch's size are checked.</summary>
    Coordinator,

    /// <summary>The partition leader, which has already validated the batches and assigned their offsets.</summary>
    Replication,

    /// <summary>The leader of the metadata quorum, which has already set the offsets and its epoch in the batches.</summary>
    RaftLeader,
}
