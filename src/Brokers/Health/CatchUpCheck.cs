using Compat.Replication.Metadata;

namespace Compat.Brokers.Health;

/// <summary>
/// Keeps a started broker unready until its replicas are in sync, so that a rolling restart does not stop the next one too early. Once they
/// all have been, it passes for good: a replica that drops out later may do so because of another node.
/// </summary>
internal sealed class CatchUpCheck(int brokerId)
{
    private volatile bool _isComplete;

    /// <summary>Whether all replicas have been in sync at one moment since the start.</summary>
    public bool IsComplete(MetadataImage image)
    {
        _isComplete = _isComplete || !FindOutOfSync(image).Any();
        return _isComplete;
    }

    /// <summary>Whether a replica has to catch up with its leader. A partition without a leader waits for another node.</summary>
    public bool IsBehind(MetadataImage image) => !IsComplete(image) && FindOutOfSync(image).Any(HasLeader);

    /// <summary>Returns the problem, or null. The health page needs no login, so it names no topic.</summary>
    public string? FindProblem(MetadataImage image) =>
        IsBehind(image) ? $"{FindOutOfSync(image).Count(HasLeader)} of this broker's replicas are still catching up" : null;

    private static bool HasLeader(PartitionRegistration partition) => partition.Leader != PartitionRegistration.NoLeader;

    // No partition relies on a replica that a reassignment is adding.
    private IEnumerable<PartitionRegistration> FindOutOfSync(MetadataImage image) => image.Topics.AllPartitions()
        .Select(each => each.Partition)
        .Where(partition => partition.Replicas.Contains(brokerId) && !partition.AddingReplicas.Contains(brokerId))
        .Where(partition => !HasLeader(partition) || !partition.Isr.Contains(brokerId));
}
