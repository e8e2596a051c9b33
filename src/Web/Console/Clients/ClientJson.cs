using System.Text.Json.Serialization;
using Compat.Brokers.Clients;

namespace Compat.Web.Console.Clients;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ClientListReply))]
[JsonSerializable(typeof(ClientReply))]
[JsonSerializable(typeof(NewestClientsReply))]
[JsonSerializable(typeof(RequestListReply))]
[JsonSerializable(typeof(ClientsPart))]
internal sealed partial class ClientJson : JsonSerializerContext;

/// <summary>A list is restricted if the caller's rights can hide a part of it.</summary>
internal sealed record ClientListReply(IReadOnlyList<ListedClient> Clients, int Total, IReadOnlyList<MissingBroker> Unanswered, bool Restricted);

internal sealed record NewestClientsReply(IReadOnlyList<ListedClient> Clients, int Total);

internal sealed record RequestListReply(IReadOnlyList<RequestReport> Requests, int Total, IReadOnlyList<MissingBroker> Unanswered, bool Restricted);

/// <summary>A broker whose clients are missing.</summary>
internal sealed record MissingBroker(int Broker, string Reason);

/// <summary>One broker's clients, as it sends them to another broker.</summary>
internal sealed record ClientsPart(IReadOnlyList<ConnectionReport> Connections, IReadOnlyList<RequestReport> Requests);

/// <summary>The totals of a client. Times are milliseconds since 1970.</summary>
internal record ListedClient
{
    private readonly ClientSummary _client;

    internal ListedClient(ClientSummary client, int maxTopics)
    {
        _client = client;
        Topics = [.. client.Topics.Take(maxTopics)];
    }

    public string Id => _client.Identity.Id;

    public string ClientId => _client.Identity.ClientId;

    public string Software => _client.Identity.Software;

    public string Host => _client.Identity.Host;

    public string User => _client.Identity.User;

    public int Port => _client.Port;

    public bool Open => _client.IsOpen;

    public long FirstSeen => _client.FirstSeen;

    public long LastSeen => _client.LastSeen;

    public long RequestCount => _client.RequestCount;

    public long Failures => _client.Failures;

    public long Written => _client.Written;

    public long Read => _client.Read;

    public IReadOnlyList<string> Groups => [.. _client.Groups];

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public WaitReport? Wait => _client.Wait;

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Trouble? Trouble => _client.Trouble;

    public IReadOnlyList<TopicReport> Topics { get; }
}

/// <summary>A client with its connections and requests.</summary>
internal sealed record ClientReply : ListedClient
{
    internal ClientReply(ClientSummary client, int maxTopics)
        : base(client, maxTopics)
    {
    }

    [JsonPropertyOrder(1)]
    public required IReadOnlyList<ConnectionReport> Connections { get; init; }

    [JsonPropertyOrder(1)]
    public required IReadOnlyList<RequestReport> Requests { get; init; }

    [JsonPropertyOrder(1)]
    public required IReadOnlyList<MissingBroker> Unanswered { get; init; }
}
