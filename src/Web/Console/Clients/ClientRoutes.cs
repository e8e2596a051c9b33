using System.Runtime.InteropServices;
using System.Text.Json;
using Compat.Brokers.Clients;
using Compat.Web.Console.Api;

namespace Compat.Web.Console.Clients;

/// <summary>The routes for clients and their requests.</summary>
internal static class ClientRoutes
{
    /// <summary>The most topics of a client in the list of clients.</summary>
    public const int MaxListedTopics = 10;

    /// <summary>The most topics, connections and requests of one client.</summary>
    public const int MaxDetails = 200;

    public static void Add(RouteTable routes)
    {
        routes.Get("clients", ListAsync);
        routes.Get("clients/{client}", DescribeAsync);
        routes.Get("requests", ListRequestsAsync);
        routes.Get(ClusterClients.PartRoute, ClusterClients.AnswerPartAsync).IsForBrokers = true;
    }

    private static async Task ListAsync(ConsoleCall call)
    {
        (string? text, string? group, int limit) = (call.Query("q"), call.Query("group"), call.Limit(100));
        ClusterClients all = await ClusterClients.ReadAsync(call, new ClientQuery { Topic = call.Query("topic") });
        List<ClientSummary> clients = all.Clients.FindAll(client => (group is null || client.Groups.Contains(group))
            && (text is null || Has(client.Identity, text) || client.Groups.Any(name => Has(name, text)) || client.Topics.Exists(topic => Has(topic.Name, text))));
        await call.ReplyAsync(json =>
        {
            json.WriteObjects("clients", clients.Take(limit), client => Write(json, client, MaxListedTopics));
            json.WriteNumber("total", clients.Count);
            all.WriteUnanswered(json);
        });
    }

    private static async Task DescribeAsync(ConsoleCall call)
    {
        string name = call.Path("client");
        ClusterClients all = await ClusterClients.ReadAsync(call, new ClientQuery { Client = name }, withPlain: true);
        if (all.Clients is not [var client, ..])
        {
            throw all.Unanswered is [var missing, ..]
                ? ConsoleException.Unavailable($"The brokers that answered know no client {ConsoleException.Quote(name)}. {missing.ToException().Message}")
                : ConsoleException.NotFound($"There is no client {ConsoleException.Quote(name)}. A closed connection is kept for up to {ConnectedClients.ClosedMs / 60_000} minutes.");
        }

        CollectionsMarshal.AsSpan(client.Connections).Sort(static (one, other) => Rank(other).CompareTo(Rank(one)));
        List<RequestReport> requests = Merge(client.Requests);
        ClusterClients.Sort(requests, failuresFirst: true);
        await call.ReplyAsync(json =>
        {
            Write(json, client, MaxDetails);
            json.WriteObjects("connections", client.Connections.Take(MaxDetails), connection => ClientJson.Write(json, connection));
            json.WriteObjects("requests", requests.Take(MaxDetails), request => ClientJson.Write(json, request));
            all.WriteUnanswered(json);
        });

        // Ports, because they are the only order that stays the same from one read to the next.
        static long Rank(ConnectionReport connection) =>
            connection.ClosedAt != 0 ? connection.ClosedAt : long.MaxValue - connection.Port - (connection.Wait is { IsRoutine: false } ? 0 : ushort.MaxValue);
    }

    private static async Task ListRequestsAsync(ConsoleCall call)
    {
        (string? text, string? group, bool onlyFailed, int limit) = (call.Query("q"), call.Query("group"), call.Flag("failed"), call.Limit(100));
        bool onlyFaulted = call.Flag("faulted");
        var query = new ClientQuery { Client = call.Query("client"), Topic = call.Query("topic") };
        ClusterClients all = await ClusterClients.ReadAsync(call, query, withPlain: !onlyFailed && !onlyFaulted);
        List<RequestReport> requests = Merge(all.Requests.FindAll(request => (request.IsFailed || !onlyFailed) && (request.Fault > 0 || !onlyFaulted) && (group ?? request.Group) == request.Group
            && (text is null || Has(request.Client, text) || Has(request.Api, text) || Has(request.Topic, text) || Has(request.Group, text) || Has(request.Error, text))));
        ClusterClients.Sort(requests, failuresFirst: false);
        await call.ReplyAsync(json =>
        {
            json.WriteObjects("requests", requests.Take(limit), request => ClientJson.Write(json, request));
            json.WriteNumber("total", requests.Count);
            all.WriteUnanswered(json);
        });
    }

    public static void Write(Utf8JsonWriter json, ClientSummary client, int topics)
    {
        ClientJson.Write(json, client);
        json.WriteObjects("topics", client.Topics.Take(topics), topic => ClientJson.Write(json, topic));
    }

    /// <summary>Adds up the plain successes of a client's connections to one broker, which are counted apart.</summary>
    private static List<RequestReport> Merge(List<RequestReport> requests)
    {
        Dictionary<string, RequestReport> plain = [];
        return requests.FindAll(request =>
        {
            string key = $"{request.Client.Id} {request.Broker} {request.Api} {request.Topic} {request.Group}";
            if (request.Reason is not null || plain.TryAdd(key, request))
            {
                return true;
            }

            RequestReport sum = plain[key];
            sum.DurationMs = request.LastAt > sum.LastAt ? request.DurationMs : sum.DurationMs;
            (sum.Count, sum.FirstAt, sum.LastAt) = (sum.Count + request.Count, Math.Min(sum.FirstAt, request.FirstAt), Math.Max(sum.LastAt, request.LastAt));
            return false;
        });
    }

    private static bool Has(ClientIdentity client, string text) => Has(client.ClientId, text) || Has(client.Software, text) || Has(client.Host, text) || Has(client.User, text);

    private static bool Has(string? value, string text) => value?.Contains(text, StringComparison.OrdinalIgnoreCase) == true;
}
