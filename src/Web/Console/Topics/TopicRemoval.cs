using System.Globalization;
using Compat.Brokers.Clients;
using Compat.Brokers.Hosting;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Operations.Offsets;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Clients;
using Compat.Web.Console.Groups;
using Compat.Wire;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Topics;

/// <summary>Empties and deletes topics. Kafka's requests for that have no dry run, so the conditions are checked here first.</summary>
internal sealed class TopicRemoval(FigureReader figureReader, GroupIndexReader groupIndex)
{
    private const int MaxNamedGroups = 5;
    private const int MaxPartitionsInCommand = 200;

    public async Task DeleteAsync(ConsoleCall call)
    {
        call.Read(ApiJson.Default.EmptyRequest);
        string name = call.Path("topic");
        TopicImage topic = FindDeletable(call, name);
        if (!call.Host.Config.Topics.DeleteTopicEnable)
        {
            throw ConsoleException.Of(ErrorCode.TopicDeletionDisabled, "This cluster does not delete topics, because delete.topic.enable is false.", "delete.topic.enable");
        }

        bool sees = call.Caller.MayTopic(AclOperation.Describe, name);
        Figures figures = sees ? (await figureReader.ReadAsync(call, [topic]))[name] : new Figures();
        List<TopicReader> readers = sees ? (await groupIndex.ReadAsync(call)).ReadersOf(call, name) : [];

        // A topic that a producer keeps writing could otherwise never be deleted.
        bool isWritten = call.Pin("written", figures.Rate > 0);
        if (!isWritten)
        {
            call.Expect("The number of records", $"{figures.Records}");
        }

        string? recreation = await WarnOfRecreationAsync(call, name, isInUse: isWritten || readers.Exists(reader => reader.Members > 0));
        string plan = $"Delete the topic {name}{(sees ? $" with {Wording.Count(topic.Partitions.Length, "partition")} and {Records(figures, topic.Partitions.Length)}" : "")}."
            + (readers.Count == 0 ? "" : $" The offsets of {Names(readers)} in it are deleted too.")
            + (isWritten ? " The topic was just written to, and records that still arrive are deleted too." : "")
            + Warning(topic)
            + (recreation is null ? "" : $" {recreation}")
            + " This cannot be undone.";
        if (!call.DryRun)
        {
            (await call.Client.DeleteTopicsAsync([name], call.Aborted)).ForEach(result => TopicChange.ThrowIfError(result.ErrorCode, result.ErrorMessage));
        }

        await call.ReplyPlanAsync(
            plan,
            ["kafka-topics", "--bootstrap-server", call.Bootstrap, "--delete", "--topic", TopicChange.Pattern(name)],
            new RemovalPlan(figures.Partitions > 0 ? figures.Records : null) { Warnings = recreation is null ? null : [recreation] },
            TopicJson.Default.RemovalPlan);
    }

    public async Task EmptyAsync(ConsoleCall call)
    {
        TopicImage topic = call.Topic(AclOperation.Delete);
        EmptyTopicRequest body = call.Read(TopicJson.Default.EmptyTopicRequest);
        int last = topic.Partitions.Length - 1;

        // Ignoring the query's form, which the records have, would empty all partitions.
        int? only = (int?)(body.Partition.InRange("partition", 0, last) ?? call.Number("partition", 0, last));
        List<TopicPartition> partitions = [];
        for (int index = only ?? 0; index <= (only ?? last); index++)
        {
            if (topic.Partitions[index].Leader < 0)
            {
                throw ConsoleException.Of(
                    ErrorCode.LeaderNotAvailable,
                    $"Partition {index} of {topic.Name} has no leader. Start its broker, or empty the other partitions one by one.");
            }

            partitions.Add(new TopicPartition(topic.Name, index));
        }

        bool isOnlyCompacted = call.Host.LogConfigOf(topic.Name) is { CleanupCompact: true, CleanupDelete: false };
        ThrowIfFailed(TopicEmptying.FindRefusal(topic.Name, topic.IsInternal, isOnlyCompacted));
        call.Client.Metadata.Invalidate(topic.Name);
        Dictionary<TopicPartition, long> ends =
            call.Pin("ends", await call.Client.RequireOffsetsAsync(partitions, OffsetRequests.Latest, cancellation: call.Aborted));
        ClusterFigures all = await figureReader.ReadAsync(call, [topic], FigureKind.Partitions);
        Figures figures = CountBefore(ends, all);
        List<TopicReader> behind = (await groupIndex.ReadAsync(call)).ReadersOf(call, topic.Name)
            .FindAll(reader => reader.Lag > 0 && reader.Offsets.Exists(offset => IsBefore(ends, offset)));
        string plan = $"Delete {Records(figures, ends.Count)} from {(only is null ? "" : $"partition {only} of ")}{topic.Name}. "
            + "The topic, its settings and its offsets stay."
            + (behind.Count == 0 ? "" : $" Some of the records have not been read by {Names(behind)}.")
            + Warning(topic) + " Records that arrive after this preview stay. This cannot be undone.";
        if (!call.DryRun)
        {
            await DeleteRecordsAsync(call, topic, ends);
        }

        await call.ReplyShellPlanAsync(plan, EmptyCommand(call, ends), new RemovalPlan(figures.Records), TopicJson.Default.RemovalPlan);
    }

    /// <summary>Null if nothing is likely to create the topic again. A producer that writes rarely is found by its open connection.</summary>
    private static async Task<string?> WarnOfRecreationAsync(ConsoleCall call, string topic, bool isInUse)
    {
        if (!call.Host.Config.Topics.AutoCreateEnable)
        {
            return null;
        }

        ClusterClients clients = await ClusterClients.ReadAsync(call, new ClientQuery { Topic = topic });
        List<string> producers = [.. clients.Connections.Where(IsProducer).Select(connection => connection.Client.Name).Distinct()];
        if (producers.Count > 0)
        {
            return $"A running producer creates the topic again, with default settings. Stop {Words.List(producers)} first.";
        }

        bool mayMissClients = clients.Unanswered.Count > 0 || !call.Caller.MayCluster(AclOperation.Describe);
        return isInUse || mayMissClients ? "A running client may create the topic again, with default settings." : null;

        static bool IsProducer(ConnectionReport connection) =>
            connection.ClosedAt == 0 && connection.Client.ClientId != ConsoleHost.ClientId && connection.Topics.Exists(each => each.Written > 0);
    }

    /// <summary>Adds up the partitions' records, without those that have arrived since their ends were read.</summary>
    private static Figures CountBefore(Dictionary<TopicPartition, long> ends, ClusterFigures all)
    {
        var sum = new Figures();
        foreach ((TopicPartition partition, long end) in ends)
        {
            if (all[partition.Partition.ToString(CultureInfo.InvariantCulture)] is { Numbers: [.., var logEnd] } own)
            {
                sum.Partitions++;
                sum.Records += Math.Max(0, own.Records - Math.Max(0, logEnd - end));
                sum.IsEstimate |= own.IsEstimate;
            }
        }

        return sum;
    }

    private static bool IsBefore(Dictionary<TopicPartition, long> ends, OffsetReport offset) =>
        offset.Offset < ends.GetValueOrDefault(new TopicPartition(offset.Topic, offset.Partition));

    /// <summary>As in Kafka, the right to delete may be on the cluster or on the topic.</summary>
    private static TopicImage FindDeletable(ConsoleCall call, string name)
    {
        if (call.Caller.MayCluster(AclOperation.Delete) && call.Image.Topics.TryGet(name, out TopicImage? topic))
        {
            call.ExpectTopic(name, topic);
            return topic;
        }

        return call.Topic(AclOperation.Delete, name);
    }

    private static void ThrowIfFailed(EmptyingFailure? failure)
    {
        if (failure is not null)
        {
            throw ConsoleException.Of(failure.Error, failure.Message, failure.Setting);
        }
    }

    private static async Task DeleteRecordsAsync(ConsoleCall call, TopicImage topic, Dictionary<TopicPartition, long> ends)
    {
        List<TopicPartition> partitions = ends.Keys.Sorted();

        // A foreign leader checks this broker's rights as well as the user's.
        List<TopicPartition> foreign = [];
        foreach (IGrouping<int, TopicPartition> leader in partitions.GroupBy(partition => topic.Partitions[partition.Partition].Leader))
        {
            if (await call.Host.FindForeignLeaderAsync(leader.Key) is not null)
            {
                foreign.AddRange(leader);
            }
        }

        ThrowIfFailed(await TopicEmptying.RunAsync(call.Client, partitions, foreign, ends, call.Aborted));
    }

    private static string? EmptyCommand(ConsoleCall call, Dictionary<TopicPartition, long> ends)
    {
        IEnumerable<string> entries = ends.Keys.Sorted()
            .Select(each => $$"""{"topic":"{{each.Topic}}","partition":{{each.Partition}},"offset":{{ends[each]}}}""");
        return ends.Count > MaxPartitionsInCommand ? null
            : $"echo {ShellWords.Quote($"{{\"partitions\":[{string.Join(',', entries)}]}}")} | "
                + ShellWords.Join(["kafka-delete-records", "--bootstrap-server", call.Bootstrap, "--offset-json-file", "/dev/stdin"]);
    }

    private static string Records(Figures figures, int partitions) => figures switch
    {
        { Partitions: 0 } => "an unknown number of records",
        _ when figures.Partitions < partitions => $"at least {Wording.Count(figures.Records, "record")}",
        { IsEstimate: true } => $"about {Wording.Count(figures.Records, "record")}",
        _ => Wording.Count(figures.Records, "record"),
    };

    private static string Names(List<TopicReader> readers) =>
        string.Join(", ", readers.Take(MaxNamedGroups).Select(reader => ConsoleException.Quote(reader.Group)))
        + (readers.Count > MaxNamedGroups ? $" and {Wording.Count(readers.Count - MaxNamedGroups, "more group")}" : "");

    private static string Warning(TopicImage topic) => topic switch
    {
        { IsInternal: true } => " This is an internal topic: the cluster loses the groups or transactions in it.",
        _ when TopicList.IsInternal(topic) => " The schema registry loses all its schemas.",
        _ => "",
    };
}
