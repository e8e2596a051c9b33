using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Producing;

/// <summary>The requests of <c>--wait-for-group</c>. They change nothing, and any Kafka serves them.</summary>
internal sealed class GroupWatch(ToolRun run, KafkaClient client, string topic, string group)
{
    private const int MaxWaitSeconds = 60;
    private const int MaxNamedGroups = 10;
    private const string AssignAdvice = "A consumer that assigns its own partitions joins no group; use --wait-for-output instead.";

    public static TimeSpan PollInterval => TimeSpan.FromMilliseconds(250);

    /// <summary>Waits until the group reads the topic, and returns its position before the load.</summary>
    /// <exception cref="ToolException">The group cannot be measured.</exception>
    public async Task<GroupProgress> StartAsync(CancellationToken cancellation)
    {
        await WaitForAssignmentAsync(cancellation);
        List<TopicPartition> all = (await client.WaitForTopicAsync(topic, create: false, cancellation)).TopicPartitions();
        Dictionary<TopicPartition, long> commits = await client.CommittedOffsetsAsync(group, cancellation);
        Dictionary<TopicPartition, long> ends = await client.RequireOffsetsAsync(all, OffsetRequests.Latest, cancellation: cancellation);
        List<PartitionProgress> partitions = all.ConvertAll(each => new PartitionProgress(each.Partition, ends[each], Find(commits, each)));
        if (partitions.Find(partition => partition.Position > partition.FirstOffset) is { } ahead)
        {
            throw new ToolException($"The offset of group {group} is beyond the end of partition {ahead.Index}, so new records would "
                + "count as committed. Reset the group's offsets. Nothing was sent.");
        }

        return new GroupProgress(partitions);
    }

    /// <summary>Reads the log starts before the commits, so that deleting committed records never looks like a loss.</summary>
    public async Task<List<PartitionPoll>> PollAsync(Dictionary<TopicPartition, long> targets, CancellationToken cancellation)
    {
        var starts = await client.RequireOffsetsAsync(targets.Keys, OffsetRequests.Earliest, cancellation: cancellation);
        Dictionary<TopicPartition, long> commits = await client.CommittedOffsetsAsync(group, cancellation);
        return [.. targets.Keys.Select(each => new PartitionPoll(each.Partition, targets[each], Find(commits, each), starts[each]))];
    }

    private static long? Find(Dictionary<TopicPartition, long> commits, TopicPartition partition) =>
        commits.TryGetValue(partition, out long offset) && offset >= 0 ? offset : null;

    private async Task WaitForAssignmentAsync(CancellationToken cancellation)
    {
        long start = run.Time.GetTimestamp();
        bool hasInformed = false;
        while (await FindObstacleAsync().WaitAsync(cancellation) is { } obstacle)
        {
            if (run.Time.GetElapsedTime(start).TotalSeconds >= MaxWaitSeconds)
            {
                throw new ToolException($"{obstacle} Start the application, or correct --wait-for-group. {AssignAdvice} Nothing was sent.");
            }

            if (!hasInformed)
            {
                hasInformed = true;
                run.Error.WriteLine($"compat send: note: {OutputWriter.Escape(obstacle)} Waiting up to {MaxWaitSeconds} s. {AssignAdvice}");
            }

            await Task.Delay(PollInterval, run.Time, cancellation);
        }
    }

    /// <summary>Why the load cannot start yet; null if it can.</summary>
    private async Task<string?> FindObstacleAsync()
    {
        List<GroupView> groups = await client.ListGroupViewsAsync(onFailure: (_, _) => { });
        GroupView? listed = groups.Find(each => each.Id == group);
        if (listed?.Type == GroupView.Share)
        {
            throw new ToolException($"{group} is a share group, which commits no offsets. Use --wait-for-output instead. Nothing was sent.");
        }

        if (listed is null)
        {
            string names = string.Join(", ", groups.Take(MaxNamedGroups).Select(each => each.Id));
            return names is "" ? $"Group {group} was not found." : $"Group {group} was not found. The groups include {names}.";
        }

        GroupView described = (await client.DescribeGroupsAsync([listed]))[0];
        if (described.Error != ErrorCode.None)
        {
            return $"Group {group} cannot be described: {described.Error.Message()}";
        }

        if (described.Members.Count == 0)
        {
            return $"Group {group} has no members.";
        }

        bool readsTopic = described.Members.Any(member => member.Assignment.Any(partition => partition.Topic == topic));
        return readsTopic ? null : $"Group {group} is assigned no partition of {topic}.";
    }
}
