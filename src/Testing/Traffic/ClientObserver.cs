using System.Runtime.CompilerServices;
using Compat.Brokers.Faults;
using Compat.Brokers.Fetching;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Wire;
using static Compat.Testing.Traffic.ClientEvent;

namespace Compat.Testing.Traffic;

/// <summary>The only observer of one broker's clients. It turns their requests into events, and passes those to the cluster's models.</summary>
/// <param name="kafka">The cluster.</param>
/// <param name="broker">The broker.</param>
/// <param name="topics">The topics as that broker knows them.</param>
/// <param name="interceptors">The first of these that wants a request takes it over.</param>
internal sealed class ClientObserver(TestKafka kafka, KafkaBroker broker, TopicNames topics, IReadOnlyList<IRequestInterceptor> interceptors)
    : IRequestInterceptor
{
    private readonly ConditionalWeakTable<ConnectionInfo, ClientConnection> _connections = [];
    private readonly WriteOutcomes _outcomes = new(kafka.TrafficLog);

    public TopicNames Topics => topics;

    public GroupEvents Groups { get; } = new(topics, kafka.TrafficLog.Streams);

    public RecordEvents Records { get; } =
        new(topics, (partition, offset) => topics.Find(partition.Topic) is { } topic && kafka.IsDeleted(topic, partition.Partition, offset));

    public InterceptedRequest? Intercept(ArrivingRequest arrival)
    {
        if (!arrival.IsFromClient)
        {
            return Offer(arrival);
        }

        var request = new ObservedRequest(this, arrival, ConnectionOf(arrival));
        arrival.Observer = request;
        request.ImpossibleCommits = kafka.RequestWarnings.FindImpossible(request.Commits);
        kafka.Consumers.Apply(request.Connection, request.Events);
        InterceptedRequest? taken = IsWrite(arrival.Header.Key) ? kafka.TrafficLog.Writes.Begin(request, () => Offer(arrival)) : Offer(arrival);
        if (taken is FaultyRequest hit)
        {
            kafka.RequestWarnings.CheckHit(request, hit);
            kafka.Consumers.Apply(request.Connection, [new FaultHit(IsOfHeartbeat: request.Events.Exists(each => each is Heartbeat))]);
        }

        return taken;
    }

    public IRequestObserver? ObserveUnknownVersion(ArrivingRequest arrival) =>
        arrival.IsFromClient ? new ObservedRequest(this, arrival, ConnectionOf(arrival)) : null;

    public void OnAnswered(ObservedRequest request, RequestContext context)
    {
        var response = context.Response as IResponse;
        IResponse? received = context.Kind is FaultyRequest { TakesAnswer: true } ? null : response;
        if (IsWrite(context.ApiKey))
        {
            // Even a lost response tells whether the records are stored.
            _outcomes.Note(request, context, request.EventsOf(context, response));
        }
        else
        {
            kafka.Consumers.Apply(request.Connection, request.EventsOf(context, received));
        }

        if (request.ImpossibleCommits.Count > 0 && response is not null && response.FindErrors() is null)
        {
            request.ImpossibleCommits.ForEach(kafka.RequestWarnings.Report);
        }

        TimeSpan duration = kafka.Clock.GetElapsedTime(context.ReceivedAt);
        kafka.TrafficLog.Add(new KafkaRequest
        {
            Api = (Api)(short)context.ApiKey,
            Version = context.ApiVersion,
            Client = request.Client,
            Broker = broker.Id,
            Topics = [.. request.Names.Topics.Distinct()],
            Group = request.Names.Groups.FirstOrDefault(),
            Errors = [.. (response?.FindErrors() ?? []).Select(error => error.Code).Distinct().Order().Select(error => error.KafkaName())],
            IsAnswered = received is not null,
            Fault = (context.Kind as FaultyRequest)?.Effect.ToString(),
            Time = kafka.Clock.GetUtcNow() - duration,
            Duration = duration,
        });
    }

    private static bool IsWrite(ApiKey api) => api is ApiKey.Produce or ApiKey.AddPartitionsToTxn;

    private InterceptedRequest? Offer(ArrivingRequest arrival) =>
        interceptors.Select(interceptor => interceptor.Intercept(arrival)).FirstOrDefault(taken => taken is not null);

    // Only the connection's receive loop calls this.
    private ClientConnection ConnectionOf(ArrivingRequest arrival)
    {
        ConnectionInfo info = arrival.Connection;
        if (!_connections.TryGetValue(info, out ClientConnection? connection))
        {
            connection = new ClientConnection(broker.Id) { IsClosedByFault = () => info.IsClosedByRequest };
            _connections.Add(info, connection);
            arrival.ConnectionClosed.Register(() => OnClosed(info, connection));
        }

        connection.Client = arrival.Header.ClientId ?? "";
        if (arrival.Header.Key == ApiKey.Fetch)
        {
            connection.PassesGaps = EmptyBatches.AreSentTo(arrival.Header.Version);
        }

        return connection;
    }

    private void OnClosed(ConnectionInfo info, ClientConnection connection)
    {
        bool isByClient = broker is { IsRunning: true, IsIsolated: false } && info is { IsClosedByRequest: false, CloseReason: null };
        kafka.Consumers.Apply(connection, [new Closed(isByClient)]);
    }
}
