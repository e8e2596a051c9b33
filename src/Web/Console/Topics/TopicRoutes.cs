using System.Globalization;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Groups;
using Compat.Web.Console.Settings;
using Compat.Wire;

namespace Compat.Web.Console.Topics;

/// <summary>The routes of topics, and the pages of one topic.</summary>
internal static class TopicRoutes
{
    public static void Add(RouteTable routes)
    {
        routes.Get("topics", TopicList.AnswerAsync);
        routes.Get("topics/{topic}", DescribeAsync);
        routes.Get("topics/{topic}/partitions", ListPartitionsAsync);
        routes.Get("topics/{topic}/settings", call => call.ReplyAsync(json =>
        {
            string name = call.Topic(AclOperation.DescribeConfigs).Name;
            json.WriteBoolean("mayChange", call.Caller.CanChange && call.Caller.MayTopic(AclOperation.AlterConfigs, name));
            SettingsReply.Write(json, call.Host.DescribeTopicSettings(name));
        }));
        routes.Get("topics/{topic}/throughput", ChartAsync);
        routes.Post("topics", call => TopicCreation.CreateAsync(call, original: null));
        routes.Post("topics/{topic}/clone", call => TopicCreation.CreateAsync(call, call.Topic(AclOperation.DescribeConfigs)));
        routes.Patch("topics/{topic}", TopicChange.ChangeAsync);
        routes.Post("topics/{topic}/empty", TopicRemoval.EmptyAsync);
        routes.Delete("topics/{topic}", TopicRemoval.DeleteAsync);
        ClusterFigures.Add(routes);
    }

    private static async Task DescribeAsync(ConsoleCall call)
    {
        TopicImage topic = call.Topic(AclOperation.Describe);
        Task<GroupIndex> reading = GroupIndex.ReadAsync(call);
        ClusterFigures figures = await ClusterFigures.ReadAsync(call, [topic]);
        GroupIndex groups = await reading;
        Caller caller = call.Caller;
        bool seesSettings = caller.MayTopic(AclOperation.DescribeConfigs, topic.Name);
        await call.ReplyAsync(json =>
        {
            TopicFacts.Write(json, call, topic, figures[topic.Name], groups);
            json.WriteString("id", topic.Id.ToString());
            json.WriteBoolean("compacted", seesSettings && call.Host.LogConfigOf(topic.Name).CleanupCompact);
            json.WriteStartObject("may");
            json.WriteBoolean("seeSettings", seesSettings);
            json.WriteBoolean("clone", seesSettings && caller.CanCreateTopics);
            json.WriteBoolean("addPartitions", caller.CanChange && caller.MayTopic(AclOperation.Alter, topic.Name));
            json.WriteBoolean("empty", caller.CanChange && !topic.IsInternal && caller.MayTopic(AclOperation.Delete, topic.Name));
            json.WriteBoolean("delete", caller.CanChange && (caller.MayTopic(AclOperation.Delete, topic.Name) || caller.MayCluster(AclOperation.Delete)));
            json.WriteEndObject();
            json.WriteTexts("missing", figures.Missing);
        });
    }

    private static async Task ListPartitionsAsync(ConsoleCall call)
    {
        TopicImage topic = call.Topic(AclOperation.Describe);
        int first = (int)Math.Min(call.Number("offset") ?? 0, topic.Partitions.Length);
        int end = Math.Min(first + call.Limit(1000), topic.Partitions.Length);
        ClusterFigures figures = await ClusterFigures.ReadAsync(call, [topic], FigureKind.Partitions);
        bool withSize = TopicFacts.MaySeeSize(call, topic.Name);
        await call.ReplyAsync(json =>
        {
            json.WriteStartArray("partitions");
            for (int index = first; index < end; index++)
            {
                PartitionRegistration partition = topic.Partitions[index];
                Figures own = figures[index.ToString(CultureInfo.InvariantCulture)];
                json.WriteStartObject();
                json.WriteNumber("partition", index);
                json.WriteNumberOrNull("leader", partition.Leader >= 0 ? partition.Leader : null);
                json.WriteNumber("leaderEpoch", partition.LeaderEpoch);
                json.WriteNumbers("replicas", partition.Replicas);
                json.WriteNumbers("isr", partition.Isr);
                json.WriteBoolean("reassigning", partition.IsReassigning);
                int next = 0;
                foreach (string name in (ReadOnlySpan<string>)["start", "stable", "highWatermark", "end"])
                {
                    json.WriteNumberOrNull(name, own.Numbers.Length > 0 ? own.Numbers[next++] : null);
                }

                TopicFacts.WriteFigures(json, own, withSize, isPartial: false);
                json.WriteEndObject();
            }

            json.WriteEndArray();
            json.WriteNumber("offset", first);
            json.WriteNumber("total", topic.Partitions.Length);
            json.WriteTexts("missing", figures.Missing);
        });
    }

    private static async Task ChartAsync(ConsoleCall call)
    {
        TopicImage topic = call.Topic(AclOperation.Describe);
        long step = call.NowMs / PartitionMeter.StepMs;
        ClusterFigures figures = await ClusterFigures.ReadAsync(call, [topic], FigureKind.Chart);
        await call.ReplyAsync(json =>
        {
            json.WriteNumber("from", (step - PartitionMeter.ChartSteps) * PartitionMeter.StepMs);
            json.WriteNumber("stepMs", PartitionMeter.StepMs);
            json.WriteStartArray("records");
            foreach (long records in figures[topic.Name].Numbers)
            {
                json.WriteNumberValue(records);
            }

            json.WriteEndArray();
            json.WriteTexts("missing", figures.Missing);
        });
    }
}
