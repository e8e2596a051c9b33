using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Tools.Reading;
using Compat.Wire;

namespace Compat.Tools.Looking;

/// <summary>compat look.</summary>
internal static class LookTool
{
    private const int MaxSuggestions = 5;

    public static Command Declare() => new(Dialect.Own, "Shows brokers, topics, groups, lag and problems, or the details of one topic or group.", RunAsync)
    {
        Words = "[NAME]",
        Version = Command.KafkaVersion,
        RunsWithoutArguments = true,
        Options =
        [
            .. Connection.OwnCommandOptions(),
            Option.Flag("internal", "also show internal topics such as __consumer_offsets"),
            Option.Output(),
        ],
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        string? name = run.Arguments.Words switch { [] => null, [var only] => only, _ => throw new UsageException("takes at most one name of a topic or group") };
        Dictionary<string, string> properties = run.OwnCommandProperties();
        properties.TryAdd("default.api.timeout.ms", "10000");
        KafkaClient client = await run.ConnectAsync(properties);
        await client.ConnectAsync();

        List<string> problems = [];
        List<TopicMetadata> all = [.. (await client.DescribeTopicsAsync(null)).OrderBy(topic => topic.Name, StringComparer.Ordinal)];
        List<TopicMetadata> topics = all.FindAll(topic => name is null ? !topic.IsInternal || run.Arguments.Has("internal") : topic.Name == name);
        List<GroupView> listed = await OrAsync(ListGroupsAsync(client, all, problems), [], "groups");
        List<GroupView> asked = listed.FindAll(group => name is null || topics.Count > 0 || group.Id == name);
        List<GroupView> groups = await OrAsync(ReadGroupsAsync(client, asked), asked, "members and offsets of groups");
        bool hasAllGroups = problems.Count == 0;
        groups.RemoveAll(group => name is not null && group.Id != name && !LookView.TopicsOf(group).Contains(name));
        problems.AddRange(groups.Where(group => group.Error != ErrorCode.None).Select(group => $"group {group.Id} is incomplete: {group.Error.Message()}"));

        List<TopicPartition> shown = [.. topics.SelectMany(topic => topic.TopicPartitions())];
        List<TopicPartition> consumed = [.. groups.SelectMany(LookView.PartitionsOf).Except(shown)];
        var starts = await OrAsync(OffsetsAsync([.. shown, .. consumed], OffsetRequests.Earliest), [], "start offsets");
        var ends = await OrAsync(OffsetsAsync([.. starts.Keys], OffsetRequests.Latest), [], "end offsets");
        var view = new LookView(run, groups, starts, ends)
        {
            AllTopics = all.ToDictionary(topic => topic.Name),
            HasAllGroups = hasAllGroups,
            Diagnosis = await Diagnosis.ReadAsync(client, groups, run.Interrupted),
            Delayed = await OrAsync(DelayedRecords.CountAsync(client, ends, run.Interrupted), [], "delayed records"),
        };
        GroupView? named = groups.Find(group => group.Id == name);
        if (name is null)
        {
            view.PrintBrokers(client.Metadata, all);
            view.PrintTopics(topics);
            view.PrintGroups(groups);
        }

        topics.FindAll(topic => topic.Name == name).ForEach(view.PrintTopic);
        if (named is not null)
        {
            view.PrintGroup(named);
        }

        view.PrintProblems(name, servers: properties["bootstrap.servers"]);
        if (name is null && !run.IsJson && await ClusterHealth.FindTroubleAsync(client, run.Interrupted) is { } trouble)
        {
            run.Out.WriteLine($"\nThe cluster is not healthy: {trouble}. compat cluster health has the remedy.");
        }

        if (view.Diagnosis.Failure is { } failure)
        {
            problems.Add($"the list of problems is missing: {failure}");
        }

        problems.ForEach(problem => run.Error.WriteLine($"compat look: {OutputWriter.Escape(problem)}"));
        if (name is not null && topics.Count == 0 && named is null)
        {
            string[] similar = [.. all.Select(topic => topic.Name).Union(listed.Select(group => group.Id)).Where(each => each.Contains(name, StringComparison.OrdinalIgnoreCase)).Take(MaxSuggestions)];
            throw new ToolException(hasAllGroups ? $"no topic or group is named {name}" : $"no topic or reachable group is named {name}")
            {
                Advice = similar.Length == 0 ? null : OutputWriter.Escape($"Similar names: {string.Join(", ", similar)}"),
            };
        }

        return problems.Count == 0 ? 0 : 1;

        async Task<Dictionary<TopicPartition, long>> OffsetsAsync(List<TopicPartition> partitions, long timestamp)
        {
            // The tables show the state of single partitions, so only failed brokers are named.
            AvailableOffsets found = await AvailableOffsets.ReadAsync(client, partitions, timestamp, run.Interrupted);
            IEnumerable<KafkaException> failures = found.Failures.Values.Where(failure => failure.Partition is null).Distinct();
            problems.AddRange(failures.Select(failure => $"some offsets are missing: {failure.Message}"));
            return found.Offsets;
        }

        // The overview must also work while a broker is down.
        async Task<T> OrAsync<T>(Task<T> part, T fallback, string subject)
        {
            try
            {
                return await part;
            }
            catch (KafkaException e)
            {
                problems.Add($"the {subject} are missing: {e.Message}");
                return fallback;
            }
        }
    }

    private static Task<List<GroupView>> ListGroupsAsync(KafkaClient client, List<TopicMetadata> topics, List<string> problems)
    {
        // No broker lists the groups of such a partition, and none reports an error.
        if (topics.Find(topic => topic.Name == "__consumer_offsets") is { } offsets && offsets.Partitions.Any(each => each.LeaderId < 0))
        {
            problems.Add($"groups may be missing: a partition of {offsets.Name} has no leader");
        }

        return client.ListGroupViewsAsync((broker, error) => problems.Add($"the groups of broker {broker} are missing: {error.Message}"));
    }

    private static async Task<List<GroupView>> ReadGroupsAsync(KafkaClient client, List<GroupView> listed)
    {
        // A group may be deleted after it was listed. One that cannot be described keeps its listed state.
        List<GroupView> described = await client.DescribeGroupsAsync(listed);
        return await client.WithOffsetsAsync(
            [.. described.Select((group, i) => group.Error == ErrorCode.None ? group : listed[i] with { Error = group.Error }).Where(group => group.Error != ErrorCode.GroupIdNotFound)]);
    }
}
