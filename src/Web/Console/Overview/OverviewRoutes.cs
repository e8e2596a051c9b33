using Compat.Brokers.Clients;
using Compat.Brokers.Hosting;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Clients;
using Compat.Web.Console.DeadLetters;
using Compat.Web.Console.Groups;
using Compat.Web.Console.Problems;
using Compat.Web.Console.Topics;
using Compat.Web.Console.Transactions;
using Compat.Wire;

namespace Compat.Web.Console.Overview;

/// <summary>The problems of all areas, and the totals of the cluster. Both have only what the caller may see.</summary>
internal static class OverviewRoutes
{
    /// <summary>Each area has few places in the list, so that one with many problems does not hide the others.</summary>
    private const int MaxProblemsPerArea = 5;

    /// <summary>The chart is the sum of this many topics, the busiest first.</summary>
    private const int MaxCharted = 100;

    public static void Add(RouteTable routes)
    {
        routes.Get("overview", SummarizeAsync);
        routes.Get("overview/throughput", ChartAsync);
        routes.Get("overview/clients", ListNewestClientsAsync);
    }

    private static async Task SummarizeAsync(ConsoleCall call)
    {
        int limit = call.Limit(MaxProblemsPerArea, Problem.Limit);

        // Causes come before their effects.
        Task<List<Problem>>[] areas =
        [
            Task.FromResult(FindBrokersDown(call)),
            TopicProblems.FindAsync(call),
            ClientProblems.FindAsync(call),
            TransactionRoutes.FindProblemsAsync(call),
            GroupProblems.FindAsync(call),
            DeadLetterRoutes.FindProblemsAsync(call),
        ];
        List<Problem>[] problems = await Task.WhenAll(areas);
        List<GroupRow> groups = GroupList.RowsOf(call, await GroupIndex.ReadAsync(call));
        await call.ReplyAsync(json =>
        {
            long lag = 0;
            groups.ForEach(group => lag += group.Lag ?? 0);
            json.WriteString("bootstrap", call.Bootstrap);
            json.WriteNumber("brokers", call.Image.Cluster.Brokers.Values.Count(broker => !broker.Fenced));
            json.WriteNumber("topics", FindTopics(call).Count);
            json.WriteNumber("groups", groups.Count);
            json.WriteNumber("lag", lag);
            json.WriteNumber("problemCount", problems.Sum(area => area.Count));
            json.WriteObjects("problems", problems.SelectMany(area => area.Take(limit)), problem =>
            {
                json.WriteString("message", problem.Message);
                json.WriteString("remedy", problem.Remedy);
                json.WriteString("link", problem.Link);
            });
        });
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

    /// <summary>The clients that connected last. A visitor's own client is the first, however many others there are.</summary>
    private static async Task ListNewestClientsAsync(ConsoleCall call)
    {
        int limit = call.Limit(8, 100);
        List<ClientSummary> clients = (await ClusterClients.ReadAsync(call, new ClientQuery())).Clients.FindAll(client => client.Identity.ClientId != ConsoleHost.ClientId);
        await call.ReplyAsync(json =>
        {
            json.WriteObjects("clients", clients.OrderBy(client => -ConnectedAt(client)).Take(limit), client => ClientRoutes.Write(json, client, ClientRoutes.MaxListedTopics));
            json.WriteNumber("total", clients.Count);
        });

        static long ConnectedAt(ClientSummary client)
        {
            long last = 0;
            client.Connections.ForEach(connection => last = Math.Max(last, connection.OpenedAt));
            return last;
        }
    }

    private static async Task ChartAsync(ConsoleCall call)
    {
        List<TopicImage> topics = FindTopics(call);
        long from = ((call.NowMs / PartitionMeter.StepMs) - PartitionMeter.ChartSteps) * PartitionMeter.StepMs;
        bool isComplete = true;
        if (topics.Count > MaxCharted)
        {
            ClusterFigures all = await ClusterFigures.ReadAsync(call, topics);
            topics = topics.FindAll(topic => all[topic.Name].Rate > 0 || all[topic.Name].NewestMs >= from);
            isComplete = topics.Count <= MaxCharted;
            topics = [.. topics.OrderBy(topic => -(long)(all[topic.Name].Rate * 1000)).ThenBy(topic => -all[topic.Name].NewestMs).Take(MaxCharted)];
        }

        ClusterFigures figures = await ClusterFigures.ReadAsync(call, topics, FigureKind.Chart);
        await call.ReplyAsync(json =>
        {
            json.WriteNumber("from", from);
            json.WriteNumber("stepMs", PartitionMeter.StepMs);
            json.WriteStartArray("records");
            for (int step = 0; step < PartitionMeter.ChartSteps; step++)
            {
                long sum = 0;
                topics.ForEach(topic => sum += figures[topic.Name].Numbers is { Length: > 0 } records ? records[step] : 0);
                json.WriteNumberValue(sum);
            }

            json.WriteEndArray();
            json.WriteBoolean("complete", isComplete);
            json.WriteTexts("missing", figures.Missing);
        });
    }
}
