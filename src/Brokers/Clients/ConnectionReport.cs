using System.Text.Json.Serialization;

namespace Compat.Brokers.Clients;

/// <summary>
/// A client's connection to one broker, open or recently closed. Times are milliseconds since 1970, and 0 means never.
/// The client chose its id, software, group and transactional id, so they are untrusted text.
/// </summary>
public sealed class ConnectionReport(ClientIdentity client) : ClientReport(client)
{
    /// <summary>Creates the report that another broker has sent.</summary>
    [JsonConstructor]
    public ConnectionReport(string clientId, string software, string host, string user)
        : this(new ClientIdentity(clientId, software, host, user))
    {
    }

    /// <summary>The broker's id.</summary>
    public int Broker { get; init; }

    /// <summary>The listener's name.</summary>
    public required string Listener { get; init; }

    /// <summary>The client's port.</summary>
    public int Port { get; init; }

    /// <summary>The time of its first request.</summary>
    public long OpenedAt { get; init; }

    /// <summary>When it was closed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long ClosedAt { get; init; }

    /// <summary>When its last request was answered.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long LastRequestAt { get; init; }

    /// <summary>When its last Fetch or ShareFetch was answered, or the present time while one waits.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long LastFetchAt { get; set; }

    /// <summary>When its last heartbeat or join was answered.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long LastHeartbeatAt { get; init; }

    /// <summary>How many requests were answered.</summary>
    [JsonPropertyName("requestCount")]
    public long Requests { get; init; }

    /// <summary>How many of them failed. A connection that the broker refused counts as one.</summary>
    public long Failures { get; init; }

    /// <summary>The group that it named last.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Group { get; set; }

    /// <summary>Its member id in that group. A consumer usually fetches over another connection than it sends heartbeats.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? MemberId { get; set; }

    /// <summary>The transactional id that it named last.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TransactionalId { get; set; }

    /// <summary>Whether its last Fetch had isolation.level=read_committed.</summary>
    public bool ReadsCommitted { get; init; }

    /// <summary>What it has asked for.</summary>
    public Progress Progress { get; init; }

    /// <summary>The address that the broker advertises to it, unless that is evidently the address that it dialled.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Advertised { get; set; }

    /// <summary>The last plain success of each API; null from a broker of an earlier release.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, long>? SucceededAt { get; init; }

    /// <summary>Its requests that Kafka 4 refuses, such as <c>Fetch v3</c>; null if it has sent none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public List<string>? RemovedVersions { get; init; }

    /// <summary>The topics that it has written or read.</summary>
    public List<TopicReport> Topics { get; init; } = [];

    /// <summary>Its current wait; null if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public WaitReport? Wait { get; set; }
}

/// <summary>How far a connection has come. A client that cannot reach the advertised address never gets to work.</summary>
public enum Progress
{
    /// <summary>It has asked for versions, or for the metadata of all topics.</summary>
    Listing,

    /// <summary>It has asked for the brokers.</summary>
    FindingBrokers,

    /// <summary>It has asked for the leaders of a topic or for a coordinator.</summary>
    FindingLeaders,

    /// <summary>It has sent another request.</summary>
    Working,
}

/// <summary>What a connection has written to a topic and read from it.</summary>
public sealed class TopicReport
{
    /// <summary>The topic.</summary>
    public required string Name { get; init; }

    /// <summary>The records that it has appended.</summary>
    public long Written { get; set; }

    /// <summary>The records that it was sent. For consumers this counts offsets, so it includes markers and gaps.</summary>
    public long Read { get; set; }

    /// <summary>When it last appended records.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long LastWriteAt { get; set; }

    /// <summary>When it was last sent records.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long LastReadAt { get; set; }

    /// <summary>When it last fetched the topic, with or without records.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long LastFetchAt { get; set; }

    /// <summary>Its positions in the partitions; empty unless <see cref="ClientQuery.WithPositions"/> asks for them.</summary>
    public List<PositionReport> Positions { get; init; } = [];
}

/// <summary>How far a consumer has fetched a partition.</summary>
/// <param name="partition">The partition.</param>
/// <param name="offset">The offset after the last record that it was sent.</param>
/// <param name="fetchedAt">When it last fetched the partition.</param>
public sealed class PositionReport(int partition, long offset, long fetchedAt)
{
    /// <summary>The partition.</summary>
    public int Partition => partition;

    /// <summary>The offset after the last record that it was sent.</summary>
    public long Offset => offset;

    /// <summary>The offset from which it has fetched without a gap.</summary>
    public long FirstOffset { get; init; }

    /// <summary>When it was last sent records that it had not been sent before; 0 if never.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long AdvancedAt { get; init; }

    /// <summary>The offset to which it went back last.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long RepeatedOffset { get; init; }

    /// <summary>How often in a row it went back to <see cref="RepeatedOffset"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Repeats { get; init; }

    /// <summary>When it last fetched the partition.</summary>
    public long FetchedAt => fetchedAt;
}

/// <summary>What a connection waits for, and why.</summary>
public sealed class WaitReport
{
    /// <summary>One of <see cref="Reasons"/>.</summary>
    public required string Reason { get; init; }

    /// <summary>One or two sentences. They may name <see cref="Topic"/>, and <see cref="Group"/> with its members.</summary>
    public required string Message { get; set; }

    /// <summary>The setting that decides.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Setting { get; set; }

    /// <summary>The API of the waiting request.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Api { get; set; }

    /// <summary>The topic that it waits for.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Topic { get; set; }

    /// <summary>The group that it waits for.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Group { get; set; }

    /// <summary>The member that holds up the rebalance of <see cref="Group"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? AwaitedMember { get; set; }

    /// <summary>How long it has waited.</summary>
    public long WaitedMs { get; set; }

    /// <summary>The time until the wait ends at the latest; null if the broker does not end it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? LeftMs { get; init; }

    /// <summary>The id of the fault that holds it; 0 if none does.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Fault { get; init; }

    /// <summary>Whether healthy clients wait like this.</summary>
    [JsonPropertyName("routine")]
    public bool IsRoutine => Fault == 0 && (Reason is Reasons.Records or Reasons.MinBytes or Reasons.InitialDelay
        || (WaitedMs < RequestRecorder.LongWaitMs && Reason is Reasons.Replicas or Reasons.Broker or Reasons.Join));
}

/// <summary>Which connections and requests a reader wants. Null means any.</summary>
public sealed class ClientQuery
{
    /// <summary>A client's <see cref="ClientIdentity.Id"/>, or a <c>client.id</c>.</summary>
    public string? Client { get; init; }

    /// <summary>A topic that they use. Their other topics are left out.</summary>
    public string? Topic { get; init; }

    /// <summary>Whether the reports have the consumers' positions.</summary>
    public bool WithPositions { get; init; }

    internal bool Matches(ClientIdentity client) => Client is null || Client == client.Id || Client == client.ClientId;
}
