using System.Text.Json;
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

    private ClusterClients(ConsoleCall call) => (Call, Now) = (call, call.NowMs);

    /// <summary>The time of the read, in milliseconds since 1970.</summary>
    public long Now { get; }

    /// <summary>The open and the recently closed connections.</summary>
    public List<ConnectionReport> Connections { get; } = [];

    /// <summary>The reports of requests, in no order.</summary>
    public List<RequestReport> Requests { get; } = [];

    /// <summary>The brokers whose part is missing.</summary>
    public List<BrokerReply> Unanswered { get; } = [];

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
        await call.ReplyAsync(json =>
        {
            json.WriteObjects("connections", part.Connections, connection => ClientJson.Write(json, connection));
            json.WriteObjects("requests", part.Requests, request => ClientJson.Write(json, request));
        });
    }

    /// <summary>Orders requests by their last time, the newest first, and optionally the failures before all others.</summary>
    public static void Sort(List<RequestReport> requests, bool failuresFirst) => System.Runtime.InteropServices.CollectionsMarshal.AsSpan(requests).Sort((one, other) =>
        failuresFirst && one.IsFailed != other.IsFailed ? other.IsFailed.CompareTo(one.IsFailed) : other.LastAt.CompareTo(one.LastAt));

    public void WriteUnanswered(Utf8JsonWriter json) => json.WriteObjects("unanswered", Unanswered, reply =>
    {
        json.WriteNumber("broker", reply.BrokerId);
        json.WriteString("reason", reply.ToException().Message);
    });

    private void AddLocal(List<ConnectionReport> connections, ClientQuery query, bool withPlain)
    {
        var access = new ClientAccess(Call.Caller);
        Connections.AddRange(connections.FindAll(connection => access.Filter(connection, query)));
        Requests.AddRange(Call.Host.Clients.ReadRequests(query, withPlain).FindAll(access.Filter));
        if (Requests.Count > MaxRequests)
        {
            Sort(Requests, failuresFirst: true);
            Requests.RemoveRange(MaxRequests, Requests.Count - MaxRequests);
        }
    }

    private void Add(BrokerReply reply)
    {
        if (!reply.IsSuccess)
        {
            Unanswered.Add(reply);
            return;
        }

        foreach (JsonElement connection in reply.Json.Items("connections"))
        {
            Connections.Add(ClientJson.ReadConnection(connection));
        }

        foreach (JsonElement request in reply.Json.Items("requests"))
        {
            Requests.Add(ClientJson.ReadRequest(request));
        }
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
        clients.AsSpan().Sort(static (one, other) => Rank(one) != Rank(other) ? Rank(one) - Rank(other)
            : !one.IsOpen && one.LastSeen != other.LastSeen ? other.LastSeen.CompareTo(one.LastSeen)
            : string.CompareOrdinal(one.Identity.ClientId, other.Identity.ClientId) is not 0 and int order ? order
            : string.CompareOrdinal(one.Identity.Id, other.Identity.Id));
        return [.. clients];

        ClientSummary Find(ClientIdentity client) => byId.GetValueOrDefault(client.Id) ?? (byId[client.Id] = new ClientSummary(client));

        static int Rank(ClientSummary client) => (client.Trouble is null ? 2 : 0) + (client.IsOpen ? 0 : 1);
    }
}
