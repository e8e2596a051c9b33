using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Groups.Offsets;

/// <summary>Warns once about partitions whose leaders keep giving the repair no answer. It holds only the partitions of the last pass.</summary>
internal sealed partial class UncheckedPartitions(ILogger logger)
{
    // A leader normally refuses until it has learned of its election.
    private const int PassesBeforeWarning = 4;

    private Dictionary<TopicPartition, int> _failedPasses = [];

    /// <summary>Records the partitions that a pass could not check. Passes must not overlap.</summary>
    public void NotePass(IEnumerable<TopicPartition> unanswered)
    {
        _failedPasses = unanswered.Distinct().ToDictionary(partition => partition, partition => _failedPasses.GetValueOrDefault(partition) + 1);
        TopicPartition[] stuck = [.. _failedPasses.Keys.Where(partition => _failedPasses[partition] == PassesBeforeWarning)];
        if (stuck.Length > 0)
        {
            LogUnchecked(logger, stuck.Length, stuck[0].Topic, stuck[0].Partition);
        }
    }

    [LoggerMessage(LogLevel.Warning, "Committed offsets in {Count} partition(s), such as {Topic}-{Partition}, cannot be checked for lost records, because the leader refuses or does not answer. "
        + "The offsets stay unchanged, and the check is retried. If a group is ahead of its log, move it with kafka-consumer-groups --reset-offsets.")]
    private static partial void LogUnchecked(ILogger logger, int count, string topic, int partition);
}
