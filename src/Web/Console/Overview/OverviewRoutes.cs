using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Clients;
using Compat.Web.Console.Groups;
using Compat.Web.Console.Problems;
using Compat.Web.Console.Topics;
using Compat.Wire;

namespace Compat.Web.Console.Overview;

/// <summary>The problems of all areas, and the totals of the cluster. Both have only what the caller may see.</summary>
internal sealed class OverviewRoutes(FigureReader figureReader, GroupIndexReader groupIndex, IReadOnlyList<ProblemFinder> finders)
{
    /// <summary>Each area has few places in the list, so that one with many problems does not hide the others.</summary>
    private const int MaxProblemsPerArea = 5;

    /// <summary>The chart is the sum of this many topics, the busiest first.</summary>
    private const int MaxCharted = 100;

    public void Add(RouteTable routes)
    {
        routes.Get("overview", SummarizeAsync);
        routes.Get("overview/throughput", ChartAsync);
        routes.Get("overview/clients", ClientRoutes.ListNewestAsync);
    }

    private async Task SummarizeAsync(ConsoleCall call)
    {
        int limit = call.Limit(MaxProblemsPerArea, Problem.Limit);
        List<Problem>[] problems = [FindBrokersDown(call), .. await Task.WhenAll(finders.Select(find => find(call)))];
        List<GroupRow> groups = GroupList.RowsOf(call, await groupIndex.ReadAsync(call));
        var reply = new OverviewReply
        {
            Bootstrap = call.Bootstrap,
            Brokers = call.Image.Cluster.Brokers.Values.Count(broker => !broker.Fenced),
            Topics = FindTopics(call).Count,
            Groups = groups.Count,
            Lag = groups.Sum(group => group.Lag ?? 0),
            ProblemCount = problems.Sum(area => area.Count),
            Problems = [.. problems.SelectMany(area => area.Take(limit))],
        };
        await call.ReplyAsync(reply, OverviewJson.Default.OverviewReply);
    }

    private static List<Problem> FindBrokersDown(ConsoleCall call) => !call.Caller.MayCluster(AclOperation.Describe) ? [] :
    [
        .. call.Image.Cluster.Brokers.Values.Where(broker => broker.Fenced).OrderBy(broker => broker.Id).Select(broker => new Problem(
            $"Broker {broker.Id} is down or does not reach the controller.",
            $"Start it, and read its log. If it is gone for good, run kafka-cluster unregister --id {broker.Id}.",
            "broker")),
    ];

    private static List<TopicImage> FindTopics(ConsoleCall call) =>
        [.. call.Image.Topics.ByName.Values.Where(topic => !TopicList.IsInternal(topic) && call.Caller.MayTopic(AclOperation.Describe, topic.Name))];

    private async Task ChartAsync(ConsoleCall call)
    {
        List<TopicImage> topics = FindTopics(call);
        long from = ((call.NowMs / PartitionMeter.StepMs) - PartitionMeter.ChartSteps) * PartitionMeter.StepMs;
        bool isComplete = true;
        if (topics.Count > MaxCharted)
        {
            ClusterFigures all = await figureReader.ReadAsync(call, topics);
            topics = topics.FindAll(topic => all[topic.Name].Rate > 0 || all[topic.Name].NewestMs >= from);
            isComplete = topics.Count <= MaxCharted;
            topics = [.. topics.OrderBy(topic => -(long)(all[topic.Name].Rate * 1000)).ThenBy(topic => -all[topic.Name].NewestMs).Take(MaxCharted)];
        }

        ClusterFigures figures = await figureReader.ReadAsync(call, topics, FigureKind.Chart);
        long[] sums = new long[PartitionMeter.ChartSteps];
        foreach (TopicImage topic in topics)
        {
            if (figures[topic.Name].Numbers is not { Length: > 0 } records)
            {
                continue;
            }

            for (int step = 0; step < sums.Length; step++)
            {
                sums[step] += records[step];
            }
        }

        var reply = new ThroughputReply(from, PartitionMeter.StepMs, sums, isComplete, [.. figures.Missing]);
        await call.ReplyAsync(reply, OverviewJson.Default.ThroughputReply);
    }
}
