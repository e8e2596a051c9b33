using Compat.Brokers.Faults;
using Compat.Wire;

namespace Compat.Testing;

/// <summary>
/// Injects faults into all brokers of a <see cref="TestKafka"/>, or into one. Faults affect only clients, never requests between brokers.
/// </summary>
public sealed class KafkaFaults
{
    private readonly int? _broker;

    /// <summary>Creates an empty list.</summary>
    public KafkaFaults()
        : this(new FaultList { IsOfCluster = true }, new UnfinishedFaults(), broker: null)
    {
    }

    internal KafkaFaults(FaultList list, UnfinishedFaults unfinished, int? broker)
    {
        List = list;
        Unfinished = unfinished;
        _broker = broker;
    }

    /// <summary>The faults of all brokers.</summary>
    internal FaultList List { get; }

    /// <summary>The chosen requests of all brokers that have no action.</summary>
    internal UnfinishedFaults Unfinished { get; }

    /// <summary>
    /// Selects requests for a fault. An action must follow: <c>kafka.Faults.On(Api.Produce, topic: "orders").Times(2).Close()</c>. If several
    /// faults match a request, the oldest applies. Without an action nothing happens, and disposing the <see cref="TestKafka"/> throws.
    /// </summary>
    /// <param name="api">The API; null for every request.</param>
    /// <param name="topic">A topic that the request names; null for all requests, with or without a topic.</param>
    /// <param name="client">The sender's <c>client.id</c>; null for any client.</param>
    public KafkaFaultTarget On(Api? api = null, string? topic = null, string? client = null) => new(List, Unfinished, new((ApiKey?)(short?)api, topic, client, _broker));

    /// <summary>Selects the requests that send records, like <see cref="On"/> with <see cref="Api.Produce"/>.</summary>
    public KafkaFaultTarget OnProduce(string? topic = null, string? client = null) => On(Api.Produce, topic, client);

    /// <summary>Selects the requests that read records, like <see cref="On"/> with <see cref="Api.Fetch"/>.</summary>
    public KafkaFaultTarget OnFetch(string? topic = null, string? client = null) => On(Api.Fetch, topic, client);

    /// <summary>Selects the requests that commit offsets, like <see cref="On"/> with <see cref="Api.OffsetCommit"/>.</summary>
    public KafkaFaultTarget OnOffsetCommit(string? topic = null, string? client = null) => On(Api.OffsetCommit, topic, client);

    /// <summary>Selects the heartbeats of classic groups, like <see cref="On"/> with <see cref="Api.Heartbeat"/>.</summary>
    public KafkaFaultTarget OnHeartbeat(string? client = null) => On(Api.Heartbeat, client: client);

    /// <summary>
    /// Chooses requests to the schema registry, which <see cref="On"/> does not choose. An action follows in the same way:
    /// <c>kafka.Faults.OnSchemaRegistry().Times(2).Answer(HttpStatusCode.ServiceUnavailable)</c>.
    /// </summary>
    /// <param name="subject">A subject in the request's path or query; null for all requests.</param>
    public KafkaFaultTarget OnSchemaRegistry(string? subject = null) => new(List, Unfinished, new(Api: null, Topic: null, Client: null, _broker, IsForRegistry: true, subject));

    /// <summary>Ends these faults and releases the held requests.</summary>
    public void Clear()
    {
        foreach (Fault fault in List.All.Where(fault => _broker is null || fault.Broker == _broker))
        {
            List.Remove(fault);
        }
    }
}
