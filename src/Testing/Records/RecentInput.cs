using Compat.Operations.Findings;
using Compat.Testing.Traffic;

namespace Compat.Testing.Records;

/// <summary>The test's inputs before an assertion, and whether the application has had the chance to answer them.</summary>
/// <param name="kafka">The cluster.</param>
/// <param name="topic">The topic of the assertion.</param>
internal sealed class RecentInput(TestKafka kafka, string topic)
{
    // The last input of each other topic, the newest first.
    private readonly List<TestInput> _inputs = kafka.Consumers.Inputs.ListLastBeside(topic);

    private TestInput? Last => _inputs.FirstOrDefault();

    public void NoteWait() => Last?.NoteWait();

    /// <summary>A running group that may still be working on the input; null if there is none, or the test has waited.</summary>
    public async Task<string?> FindBusyGroupAsync()
    {
        // A fault that has hit the output shows that the application has answered.
        if (Last?.UnawaitedOffset is not { } offset || kafka.Traffic.Any(request => request.Fault is not null && request.Topics.Contains(topic)))
        {
            return null;
        }

        foreach (string group in kafka.Consumers.FindGroupsOf(Last.Partition))
        {
            if (await kafka.Group(group).HasCommittedAsync(Last.Partition, offset) == false)
            {
                return group;
            }
        }

        return null;
    }

    /// <summary>Whether the input is unread, although the test has done nothing to keep it from the application.</summary>
    public async Task<bool> IsOwedFetchAsync()
    {
        bool hasFault = kafka.Faults.List.All.Count > 0 || kafka.Brokers.Any(broker => broker is not { Awake: not null, IsIsolated: false });
        if (Last is null || hasFault || kafka.Allows(FindingKind.UnreadInput))
        {
            return false;
        }

        // A test also arranges records in topics that its application only writes.
        foreach (TestInput input in _inputs)
        {
            if (!await IsUnreadAsync(input) || kafka.LogsOf(input.Partition.Topic) is not [{ Config.DeliveryDelayMs: <= 0 }, ..])
            {
                return false;
            }

            if (input.IsTopicRead)
            {
                break;
            }
        }

        return true;
    }

    public async Task ReportAsync(string assertion, bool hasWaited, string? busyGroup)
    {
        if (Last is not null && !kafka.Allows(FindingKind.UnreadInput) && await IsUnreadAsync(Last))
        {
            Action<string> report = hasWaited && await IsOwedFetchAsync() ? text => kafka.Found(FindingKind.UnreadInput, text) : kafka.Warn;
            report($"{assertion} may prove nothing. No client has fetched the test's input at {Last.Partition} offset {Last.Offset}. "
                + "Check that the application runs, uses this cluster, and does not start at the topic's end. Then wait until its group has caught up.");
        }
        else if (busyGroup is not null)
        {
            kafka.Warn($"{assertion} may prove nothing. A count of 0 returns at once, and group {busyGroup} had not committed the test's input "
                + $"in {Last!.Partition}. First wait until that group has caught up, or for a later output.");
        }
    }

    /// <summary>A correct application fetches no record that is deleted, or that its group has committed.</summary>
    private async Task<bool> IsUnreadAsync(TestInput input)
    {
        if (input.UnreadOffset is not { } offset || kafka.LogsOf(input.Partition.Topic)?.ElementAtOrDefault(input.Partition.Partition)?.LogStartOffset > offset)
        {
            return false;
        }

        foreach (string group in kafka.UsedGroups.Distinct().ToList())
        {
            if (await kafka.Group(group).HasCommittedAsync(input.Partition, offset) == true)
            {
                return false;
            }
        }

        return true;
    }
}
