using Compat.Brokers.Faults;
using Compat.Wire;

namespace Compat.Testing;

/// <summary>
/// What the brokers of a <see cref="TestKafka"/>, or one of them, do wrong on request. It concerns clients only, never the brokers among themselves.
/// </summary>
public sealed class KafkaFaults
{
    private readonly int? _broker;

    /// <summary>Makes a list without faults.</summary>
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
    /// Chooses requests. What becomes of them follows: <c>kafka.Faults.On(Api.Produce, topic: "orders").Times(2).Close()</c>. Of several faults for a
    /// request the one that was asked for first decides. Without an action nothing happens, and disposing of the <see cref="TestKafka"/> throws.
    /// </summary>
    /// <param name="api">The API; null for every request.</param>
    /// <param name="topic">A topic that the request names; null for any and for none.</param>
    /// <param name="client">The <c>client.id</c> of who sends it; null for anybody.</param>
    public KafkaFaultTarget On(Api? api = null, string? topic = null, string? client = null) => new(List, Unfinished, new((ApiKey?)(short?)api, topic, client, _broker));

    /// <summary>
    /// Chooses requests to the schema registry, which <see cref="On"/> does not choose. An action follows in the same way:
    /// <c>kafka.Faults.OnSchemaRegistry().Times(2).Answer(HttpStatusCode.ServiceUnavailable)</c>.
    /// </summary>
    /// <param name="subject">A subject in the request's path or query; null for all requests.</param>
    public KafkaFaultTarget OnSchemaRegistry(string? subject = null) => new(List, Unfinished, new(Api: null, Topic: null, Client: null, _broker, IsForRegistry: true, subject));

    /// <summary>Ends these faults. Requests that are held go on.</summary>
    public void Clear()
    {
        foreach (Fault fault in List.All.Where(fault => _broker is null || fault.Broker == _broker))
        {
            List.Remove(fault);
        }
    }
}
