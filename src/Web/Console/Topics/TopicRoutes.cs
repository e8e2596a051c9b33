using System.Globalization;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Groups;
using Compat.Web.Console.Settings;
using Compat.Wire;

namespace Compat.Web.Console.Topics;

/// <summary>The routes of topics, and the pages of one topic.</summary>
internal sealed class TopicRoutes(FigureReader figureReader, GroupIndexReader groupIndex)
{
    public void Add(RouteTable routes)
    {
        var list = new TopicList(figureReader, groupIndex);
        var removal = new TopicRemoval(figureReader, groupIndex);
        routes.Get("topics", list.AnswerAsync);
        routes.Get("topics/{topic}", DescribeAsync);
        routes.Get("topics/{topic}/partitions", ListPartitionsAsync);
        routes.Get("topics/{topic}/settings", ListSettingsAsync);
        routes.Get("topics/{topic}/throughput", ChartAsync);
        routes.Post("topics", call => TopicCreation.CreateAsync(call, original: null));
        routes.Post("topics/{topic}/clone", call => TopicCreation.CreateAsync(call, call.Topic(AclOperation.DescribeConfigs)));
        routes.Patch("topics/{topic}", TopicChange.ChangeAsync);
        routes.Post("topics/{topic}/empty", removal.EmptyAsync);
        routes.Delete("topics/{topic}", removal.DeleteAsync);
        figureReader.Add(routes);
    }

    private static Task ListSettingsAsync(ConsoleCall call)
    {
        string name = call.Topic(AclOperation.DescribeConfigs).Name;
        bool mayChange = call.Caller.CanChange && call.Caller.MayTopic(AclOperation.AlterConfigs, name);
        var settings = new TopicSettings(mayChange, call.Host.DescribeTopicSettings(name).ConvertAll(Setting.Of));
        return call.ReplyAsync(settings, TopicJson.Default.TopicSettings);
    }

    private async Task DescribeAsync(ConsoleCall call)
    {
        TopicImage topic = call.Topic(AclOperation.Describe);
        Task<GroupIndex> reading = groupIndex.ReadAsync(call);
        ClusterFigures figures = await figureReader.ReadAsync(call, [topic]);
        GroupIndex groups = await reading;
        Caller caller = call.Caller;
        bool seesSettings = caller.MayTopic(AclOperation.DescribeConfigs, topic.Name);
        var rights = new TopicRights(
            SeeSettings: seesSettings,
            CreateClone: seesSettings && caller.CanCreateTopics,
            AddPartitions: caller.CanChange && caller.MayTopic(AclOperation.Alter, topic.Name),
            Empty: caller.CanChange && !topic.IsInternal && caller.MayTopic(AclOperation.Delete, topic.Name),
            Delete: caller.CanChange && (caller.MayTopic(AclOperation.Delete, topic.Name) || caller.MayCluster(AclOperation.Delete)),
            Read: caller.MayTopic(AclOperation.Read, topic.Name),
            Write: caller.CanChange && !topic.IsInternal && caller.MayTopic(AclOperation.Write, topic.Name));
        var details = new TopicDetails(TopicFacts.Describe(call, topic, figures[topic.Name], groups), rights)
        {
            Id = topic.Id.ToString(),
            Compacted = seesSettings && call.Host.LogConfigOf(topic.Name).CleanupCompact,
            Missing = figures.Missing,
        };
        await call.ReplyAsync(details, TopicJson.Default.TopicDetails);
    }

    private async Task ListPartitionsAsync(ConsoleCall call)
    {
        TopicImage topic = call.Topic(AclOperation.Describe);
        int first = (int)Math.Min(call.Number("offset") ?? 0, topic.Partitions.Length);
        int end = Math.Min(first + call.Limit(1000), topic.Partitions.Length);
        ClusterFigures figures = await figureReader.ReadAsync(call, [topic], FigureKind.Partitions);
        bool withSize = TopicFacts.MaySeeSize(call, topic.Name);
        List<ListedPartition> page = [];
        for (int index = first; index < end; index++)
        {
            PartitionRegistration partition = topic.Partitions[index];
            Figures own = figures[index.ToString(CultureInfo.InvariantCulture)];
            long[]? offsets = own.Numbers.Length > 0 ? own.Numbers : null;
            page.Add(new ListedPartition(TopicFacts.Summarize(own, withSize))
            {
                Partition = index,
                Leader = JsonNumbers.Known(partition.Leader),
                LeaderEpoch = partition.LeaderEpoch,
                Replicas = partition.Replicas,
                Isr = partition.Isr,
                Reassigning = partition.IsReassigning,
                Start = offsets?[0],
                Stable = offsets?[1],
                HighWatermark = offsets?[2],
                End = offsets?[3],
            });
        }

        await call.ReplyAsync(new PartitionList(page, first, topic.Partitions.Length, figures.Missing), TopicJson.Default.PartitionList);
    }

    private async Task ChartAsync(ConsoleCall call)
    {
        TopicImage topic = call.Topic(AclOperation.Describe);
        long step = call.NowMs / PartitionMeter.StepMs;
        ClusterFigures figures = await figureReader.ReadAsync(call, [topic], FigureKind.Chart);
        long fromMs = (step - PartitionMeter.ChartSteps) * PartitionMeter.StepMs;
        var chart = new ThroughputReply(fromMs, PartitionMeter.StepMs, figures[topic.Name].Numbers, figures.Missing);
        await call.ReplyAsync(chart, TopicJson.Default.ThroughputReply);
    }
}
