namespace Compat.Coordination.Shares;

/// <summary>Access to the state of share partitions, on a local or remote coordinator.</summary>
public interface IShareStates
{
    /// <summary>Initializes the state of a share partition.</summary>
    Task<ShareStateResult> StartAsync(ShareStateStart call);

    /// <summary>Reads the state for a new leader.</summary>
    Task<ShareStateResult> ReadAsync(ShareStateRead call);

    /// <summary>Changes the state, and completes when the change is committed.</summary>
    Task<ShareStateResult> WriteAsync(ShareStateWrite call);

    /// <summary>Reads a summary of the state.</summary>
    Task<ShareStateResult> SummarizeAsync(SharePartitionId id);

    /// <summary>Deletes the state of a share partition.</summary>
    Task<ShareStateResult> DeleteAsync(SharePartitionId id);
}
