using System.Text.Json.Serialization;
using Compat.Brokers.Clients;
using Compat.Client.Cluster;
using Compat.Operations.Pulling;
using Compat.Operations.States;
using Compat.Replication.Metadata;
using Compat.Web.Console.Problems;
using Compat.Wire;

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
    [property: JsonPropertyName("waiting")] bool IsWait = false)
{
    internal string? Topic { get; init; }

    internal string? Group { get; init; }

    internal Severity Severity { get; init; } = Severity.Warning;

    /// <summary>The link to the topic or group whose problem causes it.</summary>
    internal string? Cause { get; init; }

    /// <summary>Replaces the usual remedy for its reason.</summary>
    internal string? Remedy { get; init; }

    /// <summary>Whether healthy clients have it for this long, so that only the client's own page shows it.</summary>
    internal bool IsBrief { get; init; }
}

/// <summary>Finds a client's trouble: a long wait, a recent failure without a later success, or an advertised address that it cannot reach.</summary>
internal sealed class ClientTroubles(MetadataImage image, List<ConnectionReport> connections, long now)
{
    /// <summary>How long a failure counts as a trouble.</summary>
    public const int RecentMs = 120_000;

    /// <summary>How long a client may retry, or ask only for metadata, before that is a trouble.</summary>
    public const int PatienceMs = 2000;

    /// <summary>Longer than the delay of a first rebalance and the interval between heartbeats.</summary>
    public const int SlowRebalanceMs = 6000;

    /// <summary>How long a framework has to create a topic that it has missed.</summary>
    public const int CreationMs = 10_000;

    // Clients retry more often than this, so a failure that is older has stopped.
    private const int RetryMs = 15_000;

    private static readonly string[] MembershipApis =
    [
        nameof(ApiKey.JoinGroup), nameof(ApiKey.SyncGroup), nameof(ApiKey.Heartbeat), nameof(ApiKey.ConsumerGroupHeartbeat),
        nameof(ApiKey.ShareGroupHeartbeat), nameof(ApiKey.StreamsGroupHeartbeat),
    ];

    private ILookup<string?, ConnectionReport>? _byGroup;
    private Dictionary<string, ConnectionReport>? _lastLogins;
    private Dictionary<string, WaitReport>? _joins;

    /// <summary>A request with what it is about, such as <c>Produce to orders</c>.</summary>
    public static string Describe(string? api, string? topic, string? group) =>
        topic is not null ? $"{api} {(api == "Produce" ? "to" : api is "Fetch" or "ShareFetch" ? "from" : "for")} {topic}"
        : group is not null ? $"{api} in group {group}"
        : api ?? "its next request";

    public Trouble? Find(ClientSummary client)
    {
        // An open transaction and a delay hide records on purpose. A Diagnose request waits for this very search.
        if (client.Wait is { IsRoutine: false, Reason: not (Reasons.Transaction or Reasons.Delay or Reasons.Quota) } wait
            && wait.Api != nameof(ApiKey.Diagnose))
        {
            string time = wait.Api is "Fetch" or "ShareFetch" && wait.Fault == 0 ? "" : $" {Wording.Duration(wait.WaitedMs)}";
            string summary = wait.Api is null ? $"is stuck for{time}" : $"waits{time} on {Describe(wait.Api, wait.Topic, wait.Group)}";
            var trouble = new Trouble(wait.Reason, summary, wait.Message, wait.Setting, IsWait: true)
            {
                Topic = wait.Topic,
                Group = wait.Group,
                Cause = wait.Reason is Reasons.Replicas or Reasons.Uncommitted ? LinkTo("topics", wait.Topic) : null,
            };
            return wait.Reason == Reasons.Join ? InRebalance(trouble, wait) : trouble;
        }

        // An expired transaction explains the failures that follow it.
        RequestReport? last = client.Requests
            .Where(request => request.LastAt > now - RecentMs && Lasts(request, client))
            .MaxBy(request => (request.Api == RequestReport.Transaction, request.LastAt));
        if (last is { IsFailed: true })
        {
            return new Trouble(last.Reason ?? Reasons.Error, Summarize(last), last.Message ?? "", last.Setting)
            {
                Topic = last.Topic,
                Group = last.Group,
                Cause = CauseOf(last),
                IsBrief = IsBrief(last),
            };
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

        if (request.Api == RequestReport.Transaction)
        {
            return "lost its transaction";
        }

        string times = request.Count > 1 ? $" {Wording.Count(request.Count, "time")}" : "";
        return $"got {request.Error ?? "no response"} on {Describe(request.Api, request.Topic, request.Group)}{times}";
    }

    /// <summary>Whether one of our commands has asked for something that it can do without. Otherwise it reports the failure itself.</summary>
    private static bool IsOwnProbe(RequestReport request)
    {
        if (!request.Client.Software.StartsWith($"{KafkaClient.SoftwareName} ", StringComparison.Ordinal))
        {
            return false;
        }

        if (Is(request, ErrorCode.UnsupportedVersion) && request.Api == nameof(ApiKey.AskRegistry))
        {
            return true;
        }

        bool isUnknown = request.Reason == Reasons.UnknownTopic;
        bool isOptional = request.Topic is ProgressTopic.Name or PulledSchemas.Topic || request.Api == nameof(ApiKey.DescribeConfigs);
        bool isSend = request.ClientId == "compat-send";
        if (isUnknown)
        {
            // The preview of a send asks for a topic that the send would create.
            return isOptional || (isSend && request.Api == nameof(ApiKey.Metadata));
        }

        // A send reads its topic only to check formats and keys.
        bool isDenied = Is(request, ErrorCode.TopicAuthorizationFailed) || Is(request, ErrorCode.ClusterAuthorizationFailed);
        return isDenied && (isOptional || (isSend && request.Api == nameof(ApiKey.Fetch)));
    }

    /// <summary>Whether a request's failure or throttling still affects the client.</summary>
    private bool Lasts(RequestReport request, ClientSummary client)
    {
        if (!request.IsFailed)
        {
            return request.Reason == Reasons.Quota && request.LastAt > now - PatienceMs;
        }

        // Applications create their topics at every start, and a member that leaves no longer needs its group.
        if (Is(request, ErrorCode.TopicAlreadyExists) || (request.Api == nameof(ApiKey.LeaveGroup) && request.Fault == 0))
        {
            return false;
        }

        if (IsOwnProbe(request))
        {
            return false;
        }

        bool hasGoneOn = !IsStillUnavailable(request) && (HasUsedTopic(request, client) || HasSucceeded(request, client));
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

        foreach (ConnectionReport connection in client.Connections)
        {
            if (connection is { ClosedAt: 0, Group: { } group } && _joins.GetValueOrDefault(group) is { } wait && Awaits(wait, connection))
            {
                const string Message = "It has not joined again, so its application probably does not poll.";
                var trouble = new Trouble(Reasons.Join, $"holds up the rebalance of group {group}", Message, "max.poll.interval.ms");
                return InRebalance(trouble, wait);
            }
        }

        return null;
    }

    private static bool Awaits(WaitReport wait, ConnectionReport connection) =>
        connection.MemberId is { Length: > 0 } id && id == wait.AwaitedMember;

    private Trouble InRebalance(Trouble trouble, WaitReport wait)
    {
        trouble = trouble with { Group = wait.Group, Cause = LinkTo("groups", wait.Group), IsBrief = wait.WaitedMs < SlowRebalanceMs };
        _byGroup ??= connections.ToLookup(connection => connection.Group);
        List<ConnectionReport> awaited = [.. _byGroup[wait.Group].Where(connection => Awaits(wait, connection))];
        if (awaited.Count == 0 || awaited.Exists(connection => connection.ClosedAt == 0))
        {
            return trouble;
        }

        return Frameworks.IsStreams(awaited[0].ClientId)
            ? trouble with { Remedy = Frameworks.StreamsRemedy, Severity = Severity.Hint }
            : trouble with { Remedy = "That member has disconnected. Wait for its session to expire." };
    }

    private static string? LinkTo(string page, string? name) => name is null ? null : Problem.LinkTo(page, name);

    private static bool Is(RequestReport request, ErrorCode error) => request.Error == error.KafkaName();

    private static bool IsOfMembership(RequestReport request) =>
        Is(request, ErrorCode.UnknownMemberId) || Is(request, ErrorCode.IllegalGeneration) || Is(request, ErrorCode.RebalanceInProgress)
        || Is(request, ErrorCode.FencedMemberEpoch) || Is(request, ErrorCode.StaleMemberEpoch);

    private string? CauseOf(RequestReport request)
    {
        if (IsOfMembership(request))
        {
            return LinkTo("groups", request.Group);
        }

        return request.Reason == Reasons.Replicas || IsStillUnavailable(request) ? LinkTo("topics", request.Topic) : null;
    }

    private bool IsBrief(RequestReport request)
    {
        if (request is { Reason: Reasons.UnknownTopic, Topic: { } topic } && Frameworks.MayCreate(request.ClientId, topic))
        {
            return request.LastAt - request.FirstAt < CreationMs;
        }

        return request.Fault == 0 && IsOfMembership(request) && now - request.FirstAt < SlowRebalanceMs;
    }

    /// <summary>Whether a partition that failed still lacks its leader or replicas. Work in other partitions is then no recovery.</summary>
    private bool IsStillUnavailable(RequestReport request)
    {
        if (request is not { Topic: { } topic, Reason: Reasons.Retry or Reasons.Replicas } || request.LastAt <= now - RetryMs)
        {
            return false;
        }

        return request.Partitions.Exists(index => image.Topics.Partition(new TopicPartition(topic, index)) is { } partition
            && (partition.Leader < 0 || (request.Reason == Reasons.Replicas && partition.Isr.Length < partition.Replicas.Length)));
    }

    private static bool HasUsedTopic(RequestReport request, ClientSummary client)
    {
        if (client.FindTopic(request.Topic) is not { } topic)
        {
            return false;
        }

        return topic.LastWriteAt > request.LastAt || (request.Api != nameof(ApiKey.Produce) && topic.LastFetchAt > request.LastAt);
    }

    /// <summary>Whether the same request has succeeded since. Any step of the group protocol shows that a member is back.</summary>
    private static bool HasSucceeded(RequestReport failed, ClientSummary client)
    {
        if (failed.Api == RequestReport.Connect)
        {
            return failed.Reason == Reasons.Closed
                && client.Connections.Exists(each => each is { Progress: Progress.Working, Failures: 0 } && each.OpenedAt > failed.LastAt);
        }

        // Long requests and administrative changes have reports of their own.
        if (client.Requests.Exists(each => each is { IsFailed: false, Error: null } && each.LastAt > failed.LastAt
            && each.Api == failed.Api && each.Topic == failed.Topic && each.Group == failed.Group))
        {
            return true;
        }

        // A connection does not say for which topic an API has succeeded.
        if (failed is { Topic: not null, Group: null })
        {
            return false;
        }

        bool needsMembership = IsOfMembership(failed) || (failed.Api == nameof(ApiKey.FindCoordinator) && failed.Group is not null);
        string api = failed.Api == RequestReport.Transaction ? nameof(ApiKey.EndTxn) : failed.Api;
        string[] apis = needsMembership ? [api, .. MembershipApis] : [api];
        return client.Connections.Exists(connection => (failed.Group is null || (connection.Group ?? failed.Group) == failed.Group)
            && Array.Exists(apis, each => connection.SucceededAt?.GetValueOrDefault(each) > failed.LastAt));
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
