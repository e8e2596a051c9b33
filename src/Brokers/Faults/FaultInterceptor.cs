using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Faults;

/// <summary>Finds the fault that hits a client's request.</summary>
/// <param name="faults">The faults.</param>
/// <param name="broker">The broker's id.</param>
/// <param name="topicOf">The name of a topic id, or null.</param>
/// <param name="sessionOf">The partitions that a fetch reads through its session, without naming them.</param>
/// <param name="time">For delays.</param>
internal sealed class FaultInterceptor(
    FaultList faults, int broker, Func<Uuid, string?> topicOf, Func<object, IEnumerable<TopicPartition>> sessionOf, TimeProvider time) : IRequestInterceptor
{
    private const int FinalFetchEpoch = -1;

    private readonly Fault _newSession = new() { Effect = FaultEffect.Answer, Error = ErrorCode.FetchSessionIdNotFound };

    /// <inheritdoc/>
    public InterceptedRequest? Intercept(ArrivingRequest arrival)
    {
        RequestHeader header = arrival.Header;
        if (faults.IsEmpty || IsExempt(arrival.Connection, header.Key))
        {
            return null;
        }

        foreach (Fault fault in faults.All)
        {
            if (!Selects(fault, header.Key, header.ClientId))
            {
                continue;
            }

            IRequest request = arrival.Body;
            if (arrival.IsFromNode || (fault.Topic is not null && !IsAbout(request, header.Version, fault.Topic)))
            {
                continue;
            }

            InterceptedRequest? hit = fault.Partitions is null ? HitWhole(fault, arrival) : HitPartitions(fault, arrival);
            if (hit is not null)
            {
                return hit;
            }
        }

        return null;
    }

    /// <summary>Watches a request that may wait for records, replicas or a rebalance. Call it before <see cref="Intercept"/>.</summary>
    public IRequestWatch? Watch(Connection connection, ApiKey api)
    {
        bool mayWait = api is ApiKey.Fetch or ApiKey.ShareFetch or ApiKey.Produce or ApiKey.JoinGroup or ApiKey.SyncGroup;
        return mayWait && !IsExempt(connection.Info, api) ? new WaitingRequestWatch(connection, faults, this, time) : null;
    }

    /// <summary>Whether a request whose handler has started passes a fault's filters.</summary>
    public bool Matches(Fault fault, RequestContext context) =>
        context.Request is { } request && Selects(fault, context.ApiKey, context.ClientId)
        && (fault.Topic is null || IsAbout(request, context.ApiVersion, fault.Topic));

    // The console must be able to show a fault and to end it. Only the records that it sends are hit.
    private static bool IsExempt(ConnectionInfo connection, ApiKey api) =>
        connection.SoftwareName == PeerOptions.SoftwareName || (connection.IsFromConsole && api != ApiKey.Produce);

    private bool Selects(Fault fault, ApiKey api, string? client) =>
        !fault.IsForRegistry && (fault.Api ?? api) == api && (fault.Broker ?? broker) == broker && (fault.ClientId ?? client) == client;

    private FaultyRequest? HitWhole(Fault fault, ArrivingRequest arrival)
    {
        // A delay counts from the creation, which must therefore precede the hit that a test waits for.
        var faulty = new FaultyRequest(fault, arrival.Source, arrival.Handler, arrival.Body, time);
        return fault.TryHit() ? faulty : null;
    }

    /// <summary>Fails some partitions of a request. Returns null if the request names none of them, or the fault does not hit.</summary>
    private FaultyRequest? HitPartitions(Fault fault, ArrivingRequest arrival)
    {
        ApiHandler handler = arrival.Handler;
        IRequest failed = arrival.Copy();
        bool isNamed = PartitionErrors.Keep(failed, topicOf, IsMeant);
        if (arrival.Body is FetchRequest { SessionEpoch: > 0 } within)
        {
            // An incremental fetch does not name all its partitions. Ending the session makes the client send a full fetch, which is then hit.
            bool isRead = isNamed || sessionOf(within).Any(IsMeant);
            return isRead && !fault.IsOver ? new FaultyRequest(_newSession, arrival.Source, handler, new FetchRequest(), time) : null;
        }

        if (!isNamed || !fault.TryHit())
        {
            return null;
        }

        IRequest request = arrival.Copy();
        if (!PartitionErrors.Keep(request, topicOf, partition => !IsMeant(partition)))
        {
            return new FaultyRequest(fault, arrival.Source, handler, failed, time);
        }

        if (request is FetchRequest fetch)
        {
            // The error must not wait. The session ends too, because it would lack partitions that the client has added.
            (fetch.MaxWaitMs, fetch.SessionEpoch) = (0, FinalFetchEpoch);
        }

        return new PartlyFaultyRequest(fault, arrival.Source, handler, failed, request, time);

        bool IsMeant(TopicPartition partition) => (fault.Topic ?? partition.Topic) == partition.Topic && fault.Partitions!.Contains(partition.Partition);
    }

    private bool IsAbout(object request, short version, string topic) =>
        new RequestNames((IRequest)request, version, topicOf).Topics.Contains(topic) || sessionOf(request).Any(partition => partition.Topic == topic);
}
