using Compat.Replication.Metadata;
using Compat.Simulation.Nodes;
using Compat.Simulation.Time;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Invariants.Outages;

/// <summary>How a broker is down.</summary>
internal enum Outage
{
    Stopped,
    Killed,
    Full,
}

/// <summary>
/// While one broker is stopped, killed or full, the cluster serves every API. If its internal topics then have fewer replicas in sync than
/// min.insync.replicas, it still serves every API that only reads.
/// </summary>
internal sealed class OneBrokerDown
{
    /// <summary>The advertised APIs that are not sent here, with the reason. Any other API that is not sent fails the run.</summary>
    private static readonly Dictionary<ApiKey, string> Exempt = new()
    {
        [ApiKey.SaslHandshake] = "concerns one connection",
        [ApiKey.SaslAuthenticate] = "concerns one connection",
        [ApiKey.GetTelemetrySubscriptions] = "concerns one broker",
        [ApiKey.PushTelemetry] = "concerns one broker",
        [ApiKey.WriteTxnMarkers] = "brokers send it for EndTxn",
        [ApiKey.InitializeShareGroupState] = "brokers send it for ShareGroupHeartbeat",
        [ApiKey.ReadShareGroupState] = "brokers send it for ShareFetch",
        [ApiKey.WriteShareGroupState] = "brokers send it for ShareAcknowledge",
        [ApiKey.DeleteShareGroupState] = "brokers send it for DeleteShareGroupOffsets",
        [ApiKey.ReadShareGroupStateSummary] = "brokers send it for DescribeShareGroupOffsets",
    };

    private static readonly string[] InternalTopics = [TopicName.ConsumerOffsets, TopicName.TransactionState, TopicName.ShareGroupState];

    private readonly OutageClient _client;
    private readonly TopicRequests _topics;
    private readonly CoordinatorRequests _coordinators;
    private readonly ClusterRequests _cluster;
    private readonly History _history;
    private readonly int[] _others;

    public OneBrokerDown(SimulationContext context)
    {
        var random = new Random(context.Seed);
        Kind = (Outage)random.Next(3);
        _history = (History)random.Next(3);
        Victim = context.Brokers[random.Next(context.Brokers.Count)];
        _others = [.. context.Brokers.Select(broker => broker.Id).Where(id => id != Victim.Id)];
        random.Shuffle(_others);
        _client = new OutageClient(context, context.NextClient());
        _topics = new TopicRequests(_client, Victim.Id, _others);
        _coordinators = new CoordinatorRequests(_client, _topics, _others, $"outage-{random.Next(2)}");
        _cluster = new ClusterRequests(_client, _others);
    }

    /// <summary>What the coordinators have done before the outage.</summary>
    private enum History
    {
        /// <summary>Nothing, so their topics are created during it.</summary>
        NoInternalTopics,

        /// <summary>They have state on three replicas.</summary>
        ThreeReplicas,

        /// <summary>They have state on two replicas, one of which goes down.</summary>
        TwoReplicas,
    }

    public Outage Kind { get; }

    public SimulatedBroker Victim { get; }

    /// <summary>Creates the topics and the state that exist before the outage.</summary>
    public async Task PrepareAsync()
    {
        await _topics.PrepareAsync();
        if (_history != History.NoInternalTopics)
        {
            await _coordinators.WriteAsync();
        }

        if (_history == History.TwoReplicas)
        {
            await _topics.ReassignAsync(InternalTopics, [Victim.Id, _others[0]], [_others[0], Victim.Id]);
            await _coordinators.CommitAsync();
        }
    }

    /// <summary>Sends the requests that have to succeed during the outage.</summary>
    /// <exception cref="SimulationException">An advertised API was not sent.</exception>
    public async Task CheckAsync()
    {
        _client.Served.Clear();
        await _topics.WriteAsync();
        await _topics.AdministerAsync();
        await _topics.ReadAsync();
        if (_history == History.TwoReplicas)
        {
            await _coordinators.CommitInVainAsync();
            await _coordinators.ReadAsync();
            return;
        }

        await _coordinators.WriteAsync();
        await _coordinators.ReadAsync();
        await _coordinators.DeleteAsync();
        await _cluster.SendAllAsync();
        ApiVersionsResponse advertised = await _client.SendAsync(_client.AnyBroker, 2, new ApiVersionsRequest());
        ApiKey[] forgotten = [.. advertised.ApiKeys.Select(api => (ApiKey)api.ApiKey).Except(_client.Served).Except(Exempt.Keys)];
        if (forgotten.Length > 0)
        {
            throw new SimulationException($"{nameof(OneBrokerDown)} does not send {string.Join(", ", forgotten)}: add a request, or an exemption with its reason");
        }
    }

    /// <summary>Leaves the cluster to the other clients, after the outage.</summary>
    public async Task CleanUpAsync()
    {
        if (_history == History.TwoReplicas)
        {
            await _topics.ReassignAsync(InternalTopics, [Victim.Id, _others[0], _others[1]], [_others[0], _others[1], Victim.Id]);
            await _coordinators.DeleteAsync();
        }

        await _topics.DeleteAsync();
    }

    public override string ToString() => $"node {Victim.Id} {Kind}, {_history}: {_client.Pending}";
}
