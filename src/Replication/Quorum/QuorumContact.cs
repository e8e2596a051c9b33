namespace Compat.Replication.Quorum;

/// <summary>A node's contact with the metadata quorum at one moment.</summary>
/// <param name="Confirmations">Grows whenever the quorum confirms that this node has all committed metadata.</param>
/// <param name="IsOnlyVoter">Whether this node is the whole quorum, and needs no confirmation.</param>
/// <param name="CanBeOutvoted">Whether the other voters are a majority, which can elect partition leaders without this node.</param>
/// <param name="IsSuspended">Whether the node has left the quorum until its disk has space.</param>
public readonly record struct QuorumContact(long Confirmations, bool IsOnlyVoter, bool CanBeOutvoted, bool IsSuspended);
