using Compat.Replication.Metadata;

namespace Compat.Brokers.Hosting;

/// <summary>
/// After a crash of all replicas, the controller asks each for its log before it elects a leader. A broker can answer only once it listens.
/// A host waits for those elections before it reports ready, because some client calls fail at once without a leader.
/// </summary>
internal static class PendingElections
{
    // An election may never come, for example if every replica has lost its log.
    private static TimeSpan Limit => TimeSpan.FromSeconds(5);

    /// <summary>Waits for the elections whose replicas all run. A cancellation only ends the wait, because the broker has started.</summary>
    public static async Task WaitAsync(MetadataLoader loader, TimeProvider time, CancellationToken cancellation)
    {
        if (!AreIn(loader.Image))
        {
            return;
        }

        using var limit = new CancellationTokenSource(Limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        Task elected = loader.WaitUntilAsync(image => !AreIn(image), either.Token).AsTask();
        await elected.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static bool AreIn(MetadataImage image) => image.Cluster.Brokers.Count > 1 && image.Topics.AllPartitions()
        .Any(each => each.Partition is { Leader: PartitionRegistration.NoLeader, Replicas.Length: > 1 } && each.Partition.Replicas.All(image.Cluster.IsActive));
}
