using System.Text.Json.Serialization;

namespace Compat.Brokers.Clients;

/// <summary>A client's request, or several of the same kind with the same outcome. Times are milliseconds since 1970.</summary>
public sealed class RequestReport(ClientIdentity client) : ClientReport(client)
{
    /// <summary>The <see cref="Api"/> of a connection that the broker closed outside of a request.</summary>
    public const string Connect = "Connection";

    /// <summary>The <see cref="Api"/> of a transaction that the coordinator aborted after its timeout.</summary>
    public const string Transaction = "Transaction";

    /// <summary>Creates the report that another broker has sent.</summary>
    [JsonConstructor]
    public RequestReport(string clientId, string software, string host, string user)
        : this(new ClientIdentity(clientId, software, host, user))
    {
    }

    /// <summary>The broker's id.</summary>
    public int Broker { get; set; }

    /// <summary>The API's name.</summary>
    public required string Api { get; init; }

    /// <summary>The request's version; -1 for <see cref="Connect"/> and <see cref="Transaction"/>.</summary>
    public int Version { get; init; }

    /// <summary>The topic that it is about. A request that failed for several topics has a report for each.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Topic { get; set; }

    /// <summary>The first partitions that failed.</summary>
    public List<int> Partitions { get; init; } = [];

    /// <summary>The group that it names.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Group { get; set; }

    /// <summary>How many requests this report stands for.</summary>
    public long Count { get; set; } = 1;

    /// <summary>When the first of them ended.</summary>
    public long FirstAt { get; set; }

    /// <summary>When the last of them ended.</summary>
    public long LastAt { get; set; }

    /// <summary>How long the last of them took.</summary>
    [JsonIgnore]
    public double DurationMs { get; set; }

    /// <summary><see cref="DurationMs"/> to a tenth of a millisecond.</summary>
    [JsonPropertyName("durationMs")]
    public double RoundedDurationMs
    {
        get => Math.Round(DurationMs, 1);
        set => DurationMs = value;
    }

    /// <summary>Whether it failed. An error that is a step of the protocol, such as MEMBER_ID_REQUIRED, is no failure.</summary>
    [JsonPropertyName("failed")]
    public bool IsFailed { get; set; }

    /// <summary>Kafka's name of the error.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Error { get; set; }

    /// <summary>One of <see cref="Reasons"/>; null for a plain success.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Reason { get; set; }

    /// <summary>What happened, in one or two sentences; null for a plain success.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Message { get; set; }

    /// <summary>The broker's own message in the response, if it says more than <see cref="Message"/>. It may quote any part of the request.</summary>
    [JsonIgnore]
    public string? Detail { get; set; }

    /// <summary>The setting that decides.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Setting { get; set; }

    /// <summary>The id of the fault that hit it; 0 if none did.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Fault { get; set; }

    /// <summary>Whether the broker found the name of <see cref="Topic"/> by its id, so that the client may not know it.</summary>
    [JsonIgnore]
    public bool IsTopicById { get; set; }

    internal RequestReport Copy() => (RequestReport)MemberwiseClone();
}

/// <summary>Why a request waits or has failed. Scripts compare these values.</summary>
public static class Reasons
{
    /// <summary>A consumer has read everything.</summary>
    public const string Records = "records";

    /// <summary>A consumer wants more bytes than there are.</summary>
    public const string MinBytes = "minBytes";

    /// <summary>An open transaction hides the next records.</summary>
    public const string Transaction = "transaction";

    /// <summary>The next record is not due.</summary>
    public const string Delay = "delay";

    /// <summary>Replicas are missing or behind.</summary>
    public const string Replicas = "replicas";

    /// <summary>The next records are not committed, because too few replicas are in sync.</summary>
    public const string Uncommitted = "uncommitted";

    /// <summary>A new group waits for more members.</summary>
    public const string InitialDelay = "initialDelay";

    /// <summary>A group rebalances.</summary>
    public const string Join = "join";

    /// <summary>A quota throttles the client.</summary>
    public const string Quota = "quota";

    /// <summary>An injected fault.</summary>
    public const string Fault = "fault";

    /// <summary>The login failed or is not finished.</summary>
    public const string Login = "login";

    /// <summary>The TLS handshake failed, or only one side uses TLS.</summary>
    public const string Tls = "tls";

    /// <summary>The topic or partition does not exist.</summary>
    public const string UnknownTopic = "unknownTopic";

    /// <summary>The authorizer denied it.</summary>
    public const string Denied = "denied";

    /// <summary>A batch or request exceeds its limit.</summary>
    public const string TooLarge = "tooLarge";

    /// <summary>The client does not come to the advertised address.</summary>
    public const string Unreachable = "unreachable";

    /// <summary>The client does not read its responses.</summary>
    public const string NotReading = "notReading";

    /// <summary>The connection ended without a response.</summary>
    public const string Closed = "closed";

    /// <summary>The broker, a coordinator or the controller is at work.</summary>
    public const string Broker = "broker";

    /// <summary>An error after which clients retry by themselves.</summary>
    public const string Retry = "retry";

    /// <summary>Another error.</summary>
    public const string Error = "error";
}
