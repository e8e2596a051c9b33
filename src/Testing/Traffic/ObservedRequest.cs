using Compat.Brokers.Requests;
using Compat.Wire;
using static Compat.Testing.Traffic.ClientEvent;

namespace Compat.Testing.Traffic;

/// <summary>A client's request as it was sent, with its events. Its byte fields are valid until it is answered.</summary>
internal sealed class ObservedRequest(ClientObserver observer, ArrivingRequest arrival, ClientConnection connection) : IRequestObserver
{
    public ClientConnection Connection => connection;

    public string Client => arrival.Header.ClientId ?? "";

    public IRequest Body => arrival.Body;

    public TopicNames Topics => observer.Topics;

    public RequestNames Names { get; } = new(arrival.Body, arrival.Header.Version, observer.Topics.Of);

    /// <summary>The events of its arrival.</summary>
    public List<ClientEvent> Events { get; } = [.. GroupEvents.OfRequest(arrival.Body), .. observer.Records.OfRequest(arrival.Body)];

    public IEnumerable<ProducedBatch> Batches => Events.OfType<Producing>().Select(each => each.Batch);

    public IEnumerable<Commit> Commits => Events.OfType<Committing>().Select(each => each.Commit);

    /// <summary>The commits that cause a warning if they succeed.</summary>
    public List<ImpossibleCommit> ImpossibleCommits { get; set; } = [];

    public bool ReadsFrame => true;

    /// <summary>The observation of a request that a hook has taken over.</summary>
    public static ObservedRequest Of(HookedRequest hooked) => (ObservedRequest)hooked.Arrival.Observer!;

    /// <summary>The events of a response to it, or of the lack of one.</summary>
    public List<ClientEvent> EventsOf(RequestContext context, IResponse? response) =>
        [.. observer.Groups.OfResponse(Body, response, context.ReceivedAt), .. observer.Records.OfResponse(Body, response)];

    public void OnAnswered(RequestContext request) => observer.OnAnswered(this, request);
}
