using System.Text.Json.Serialization;
using Compat.Brokers.Clients;
using Compat.Replication.Metadata;

namespace Compat.Web.Console.Clients;

/// <summary>What keeps a client from working.</summary>
/// <param name="Reason">One of <see cref="Reasons"/>.</param>
/// <param name="Summary">The symptom, as the predicate of a sentence about it.</param>
/// <param name="Message">Why, in one or two sentences.</param>
/// <param name="Setting">The setting that decides.</param>
/// <param name="IsWait">Whether it is the client's present wait, and not a failure.</param>
internal sealed record Trouble(
    string Reason,
    string Summary,
    string Message,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Setting,
    [property: JsonPropertyName("waiting")] bool IsWait = false);

/// <summary>Finds a client's trouble: a long wait, a recent failure without a later success, or an advertised address that it cannot reach.</summary>
internal sealed class ClientTroubles(MetadataImage image, List<ConnectionReport> connections, long now)
{
    /// <summary>How long a failure counts as a trouble.</summary>
    public const int RecentMs = 120_000;

    /// <summary>How long a client may retry, or ask only for metadata, before that is a trouble.</summary>
    public const int PatienceMs = 2000;

    // Clients retry more often than this, so a failure that is older has stopped.
    private const int RetryMs = 15_000;

    private Dictionary<string, ConnectionReport>? _lastLogins;
    private Dictionary<string, WaitReport>? _joins;

    /// <summary>A request with what it is about, such as <c>Produce to orders</c>.</summary>
    public static string Describe(string? api, string? topic, string? group) =>
        topic is not null ? $"{api} {(api == "Produce" ? "to" : api is "Fetch" or "ShareFetch" ? "from" : "for")} {topic}"
        : group is not null ? $"{api} in group {group}"
        : api ?? "its next request";

    public Trouble? Find(ClientSummary client)
    {
        // An open transaction and a delay hide records on purpose.
        if (client.Wait is { IsRoutine: false, Reason: not (Reasons.Transaction or Reasons.Delay or Reasons.Quota) } wait)
        {
            string time = wait.Api is "Fetch" or "ShareFetch" && wait.Fault == 0 ? "" : $" {Wording.Duration(wait.WaitedMs)}";
            string summary = wait.Api is null ? $"is stuck for{time}" : $"waits{time} on {Describe(wait.Api, wait.Topic, wait.Group)}";
            return new Trouble(wait.Reason, summary, wait.Message, wait.Setting, IsWait: true);
        }

        RequestReport? last = client.Requests
            .Where(request => request.LastAt > now - RecentMs && Lasts(request, client))
            .MaxBy(request => request.LastAt);
        if (last is { IsFailed: true })
        {
            return new Trouble(last.Reason ?? Reasons.Error, Summarize(last), last.Message ?? "", last.Setting);
        }

        if (client.Wait is { Reason: Reasons.Quota } quota)
        {
            return new Trouble(Reasons.Quota, "is throttled", quota.Message, quota.Setting, IsWait: true);
        }

        if (last is not null)
        {
            return new Trouble(Reasons.Quota, "is throttled", last.Message ?? "", last.Setting);
        }

        return FindLateMember(client) ?? FindUnreachable(client);
    }

    private static string Summarize(RequestReport request)
    {
        if (request.Api == RequestReport.Connect)
        {
            return request.Reason switch
            {
                Reasons.Login => "cannot log in",
                Reasons.Tls => "cannot connect because of TLS",
                _ => "was disconnected",
            };
        }

        string times = request.Count > 1 ? $" {Wording.Count(request.Count, "time")}" : "";
        return $"got {request.Error ?? "no response"} on {Describe(request.Api, request.Topic, request.Group)}{times}";
    }

    /// <summary>Whether a request's failure or throttling still affects the client.</summary>
    private bool Lasts(RequestReport request, ClientSummary client)
    {
        if (!request.IsFailed)
        {
            return request.Reason == Reasons.Quota && request.LastAt > now - PatienceMs;
        }

        TopicReport? topic = client.FindTopic(request.Topic);
        bool hasGoneOn = topic is not null && request.LastAt < (request.Api == "Produce" ? topic.LastWriteAt : Math.Max(topic.LastWriteAt, topic.LastFetchAt));
        return request.Reason switch
        {
            Reasons.Retry => !hasGoneOn && request.Count > 2 && request.LastAt - request.FirstAt >= PatienceMs && request.LastAt > now - RetryMs,
            Reasons.UnknownTopic => request.Topic is null || !image.Topics.TryGet(request.Topic, out TopicImage? found) || request.Partitions.Exists(index => index >= found.Partitions.Length),
            Reasons.Login => !(LastLoginOf(request.Client) > request.LastAt),
            Reasons.Fault => !hasGoneOn && request.LastAt > now - RetryMs,

            // The producer has lost these records, even if it has written others since.
            Reasons.TooLarge or Reasons.Error when request.Api == "Produce" => true,
            _ => !hasGoneOn,
        };
    }

    /// <summary>The member that others wait for. Its library may still send heartbeats while its application does not poll.</summary>
    private Trouble? FindLateMember(ClientSummary client)
    {
        if (_joins is null)
        {
            _joins = [];
            foreach (ConnectionReport connection in connections)
            {
                if (connection.Wait is { Reason: Reasons.Join, IsRoutine: false, Group: { } group } wait)
                {
                    _joins[group] = wait;
                }
            }
        }

        return client.Connections.Find(each => each is { ClosedAt: 0, Group: not null, MemberId.Length: > 0 }
            && _joins.GetValueOrDefault(each.Group)?.Message.Contains($"member {each.MemberId} ", StringComparison.Ordinal) == true) is { } late
            ? new Trouble(Reasons.Join, $"holds up the rebalance of group {late.Group}", "It has not joined again, so its application probably does not poll.", "max.poll.interval.ms")
            : null;
    }

    /// <summary>A client whose login has succeeded has a user, so it is another client than before.</summary>
    private long? LastLoginOf(ClientIdentity client)
    {
        if (_lastLogins is null)
        {
            _lastLogins = [];
            foreach (ConnectionReport connection in connections)
            {
                if (connection.Client.User.Length > 0 && !(_lastLogins.GetValueOrDefault(KeyOf(connection.Client))?.OpenedAt > connection.OpenedAt))
                {
                    _lastLogins[KeyOf(connection.Client)] = connection;
                }
            }
        }

        return _lastLogins.GetValueOrDefault(KeyOf(client))?.OpenedAt;

        static string KeyOf(ClientIdentity each) => $"{each.Host} {each.Software} {each.ClientId}";
    }

    /// <summary>
    /// The broker never sees the connection that fails. It sees a client that asks where to go and does not arrive. Earlier runs of the same
    /// program do not count, so only the connections after its last work are looked at.
    /// </summary>
    private Trouble? FindUnreachable(ClientSummary client)
    {
        long lastWork = 0;
        foreach (ConnectionReport connection in client.Connections)
        {
            lastWork = connection.Progress != Progress.Working ? lastWork : Math.Max(lastWork, connection.ClosedAt == 0 ? long.MaxValue : connection.ClosedAt);
        }

        (string? address, long first, long last, int attempts, bool isWaiting) = (null, now, 0, 0, false);
        foreach (ConnectionReport connection in client.Connections)
        {
            if (connection is { Advertised: not null, Progress: not Progress.Listing } && connection.OpenedAt > lastWork && connection.Failures == 0)
            {
                (address, first, attempts) = (connection.Advertised, Math.Min(first, connection.OpenedAt), attempts + 1);
                last = Math.Max(last, connection.ClosedAt == 0 ? now : connection.ClosedAt);
                isWaiting |= connection.Progress == Progress.FindingLeaders && (connection.ClosedAt == 0 ? now : connection.ClosedAt) - connection.OpenedAt >= PatienceMs;
            }
        }

        return last > now - RecentMs && (isWaiting || (attempts > 2 && last - first >= PatienceMs))
            ? new Trouble(Reasons.Unreachable, "only asks for metadata", $"The broker tells it to connect to {address}, and it has not arrived. It probably cannot reach that address.", "advertised.listeners")
            : null;
    }
}
