using Compat.Brokers.Clients;
using Compat.Web.Console.Api;

namespace Compat.Web.Console.Clients;

/// <summary>The clients of all brokers, as far as the caller may know them. Each broker filters its own part.</summary>
internal sealed class ClusterClients
{
    /// <summary>The route by which brokers ask each other.</summary>
    public const string PartRoute = "parts/clients";

    /// <summary>The most reports of requests that one broker contributes. Failures come first, then the newest.</summary>
    public const int MaxRequests = 2000;

    private List<ClientSummary>? _clients;

    private ClusterClients(ConsoleCall call)
    {
        Call = call;
        Now = call.NowMs;
    }

    /// <summary>The time of the read, in milliseconds since 1970.</summary>
    public long Now { get; }

    /// <summary>The open and the recently closed connections.</summary>
    public List<ConnectionReport> Connections { get; } = [];

    /// <summary>The reports of requests, in no order.</summary>
    public List<RequestReport> Requests { get; } = [];

    /// <summary>The brokers whose part is missing.</summary>
    public List<MissingBroker> Unanswered { get; } = [];

    /// <summary>The connections grouped by client. Clients with a problem come first, then open ones, by name.</summary>
    public List<ClientSummary> Clients => _clients ??= Group();

    private ConsoleCall Call { get; }

    /// <param name="call">The call.</param>
    /// <param name="query">Which clients are wanted.</param>
    /// <param name="withPlain">Whether <see cref="Requests"/> also has the plain successes.</param>
    public static async Task<ClusterClients> ReadAsync(ConsoleCall call, ClientQuery query, bool withPlain = false)
    {
        string path = $"{PartRoute}?client={ConsoleCall.Escape(query.Client ?? "")}&topic={ConsoleCall.Escape(query.Topic ?? "")}&positions={query.WithPositions}&plain={withPlain}";
        List<Task<BrokerReply>> others = [];
        foreach (int broker in call.Image.Cluster.Brokers.Keys)
        {
            if (broker != call.Host.NodeId)
            {
                others.Add(call.AskAsync(broker, path));
            }
        }

        var all = new ClusterClients(call);
        all.AddLocal(await call.Host.Clients.ReadConnectionsAsync(query), query, withPlain);
        foreach (BrokerReply reply in await Task.WhenAll(others))
        {
            all.Add(reply);
        }

        return all;
    }

    /// <summary>Answers another broker with this broker's part.</summary>
    public static async Task AnswerPartAsync(ConsoleCall call)
    {
        var query = new ClientQuery { Client = call.Query("client"), Topic = call.Query("topic"), WithPositions = call.Flag("positions") };
        var part = new ClusterClients(call);
        part.AddLocal(await call.Host.Clients.ReadConnectionsAsync(query), query, call.Flag("plain"));
        await call.ReplyAsync(new ClientsPart(part.Connections, part.Requests), ClientJson.Default.ClientsPart);
    }

    /// <summary>Orders failures before other requests, and then the newest first.</summary>
    public static IEnumerable<RequestReport> FailuresFirst(IEnumerable<RequestReport> requests) =>
        requests.OrderByDescending(request => request.IsFailed).ThenByDescending(request => request.LastAt);

    private void AddLocal(List<ConnectionReport> connections, ClientQuery query, bool withPlain)
    {
        var access = new ClientAccess(Call.Caller);
        Connections.AddRange(connections.FindAll(connection => access.Filter(connection, query)));
        List<RequestReport> requests = Call.Host.Clients.ReadRequests(query, withPlain).FindAll(access.Filter);
        Requests.AddRange(requests.Count > MaxRequests ? FailuresFirst(requests).Take(MaxRequests) : requests);
    }

    private void Add(BrokerReply reply)
    {
        if (!reply.IsSuccess)
        {
            Unanswered.Add(new MissingBroker(reply.BrokerId, reply.ToException().Message));
            return;
        }

        ClientsPart part = reply.Read(ClientJson.Default.ClientsPart);
        Connections.AddRange(part.Connections);
        Requests.AddRange(part.Requests);
    }

    private List<ClientSummary> Group()
    {
        Dictionary<string, ClientSummary> byId = [];
        Connections.ForEach(connection => Find(connection.Client).Add(connection));

        // The failures of a client may outlast its closed connections.
        Requests.ForEach(request => (request.IsFailed ? Find(request.Client) : byId.GetValueOrDefault(request.Client.Id))?.Add(request));
        ClientSummary[] clients = [.. byId.Values];
        var troubles = new ClientTroubles(Call.Image, Connections, Now);
        Array.ForEach(clients, client => client.Trouble = troubles.Find(client));
        return clients
            .OrderBy(client => client.Trouble is null)
            .ThenByDescending(client => client.IsOpen ? long.MaxValue : client.LastSeen)
            .ThenBy(client => client.Identity.ClientId, StringComparer.Ordinal)
            .ThenBy(client => client.Identity.Id, StringComparer.Ordinal)
            .ToList();

        ClientSummary Find(ClientIdentity client) => byId.GetValueOrDefault(client.Id) ?? (byId[client.Id] = new ClientSummary(client));
    }
}
