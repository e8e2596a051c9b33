using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Wire;

namespace Compat.Operations.Records;

/// <summary>Describes what a reader of committed records cannot see yet.</summary>
internal static class OpenTransactions
{
    private const int MaxPolls = 20;

    private static readonly TimeSpan PollDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Waits about 2 s for the transactions that are open now. A busy topic always has one, which soon ends.</summary>
    /// <param name="client">The client.</param>
    /// <param name="ends">The high watermarks.</param>
    /// <param name="cancellation">Ends the command.</param>
    public static async Task WaitAsync(KafkaClient client, IReadOnlyDictionary<TopicPartition, long> ends, CancellationToken cancellation)
    {
        List<TopicPartition> blocked = [.. ends.Keys.Where(partition => ends[partition] > 0)];
        for (int poll = 0; poll < MaxPolls && blocked.Count > 0; poll++)
        {
            await Task.Delay(poll == 0 ? TimeSpan.Zero : PollDelay, client.Time, cancellation);
            var stable = await client.ListOffsetsAsync(blocked, OffsetRequests.Latest, readCommitted: true, cancellation);
            blocked.RemoveAll(partition => stable[partition].OrThrow().Offset >= ends[partition]);
        }
    }

    /// <summary>A sentence; null if no offset is hidden.</summary>
    /// <param name="ends">The high watermarks. Read them first, because new records also leave a stable offset behind.</param>
    /// <param name="stableEndOf">The last stable offset of a partition.</param>
    public static string? DescribeHidden(IReadOnlyDictionary<TopicPartition, long> ends, Func<TopicPartition, long> stableEndOf)
    {
        List<TopicPartition> blocked = ends.Keys.Where(partition => stableEndOf(partition) < ends[partition]).Sorted();
        if (blocked is not [var first, ..])
        {
            return null;
        }

        string others = blocked.Count > 1 ? $" In all, {blocked.Count} partitions have one." : "";
        return $"The offsets {stableEndOf(first)}-{ends[first] - 1} of {first} are left out, because an open transaction begins there."
            + $"{others} Try again when it has ended, or find it with compat transactions.";
    }
}
