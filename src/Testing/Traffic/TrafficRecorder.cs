using Compat.Brokers.Faults;
using Compat.Brokers.Requests;
using Compat.Client.Peers;
using Compat.Wire;

namespace Compat.Testing.Traffic;

/// <summary>Records each request that one broker's clients send. Tests assert on single requests, which the broker's own recorder only counts.</summary>
/// <param name="log">Stores the requests.</param>
/// <param name="members">Tracks the heartbeats among them.</param>
/// <param name="progress">Tracks the writes and positions.</param>
/// <param name="broker">The broker's id.</param>
/// <param name="topicOf">The name of a topic by its id; null if there is none.</param>
/// <param name="time">The clock that requests are stamped with.</param>
internal sealed class TrafficRecorder(TrafficLog log, LiveMembers members, ProgressWatch progress, int broker, Func<Uuid, string?> topicOf, TimeProvider time)
    : IRequestObserver
{
    /// <summary>It decodes each request again, because access checks and faults remove topics from the decoded one.</summary>
    public bool ReadsFrame => true;

    /// <inheritdoc/>
    public void OnAnswered(RequestContext request)
    {
        if (request.Connection.SoftwareName == PeerOptions.SoftwareName || request.Connection.IsFromConsole || HandlerOf(request) is not { } handler)
        {
            return;
        }

        members.OnAnswered(request);
        var reader = new WireReader(request.Frame.Memory);
        RequestHeader.Read(ref reader, request.ClientId);
        var body = (IRequest)handler.Decode(reader.PeekRemaining(), request.ApiVersion);
        progress.OnAnswered(request, body);
        var names = new RequestNames(body, request.ApiVersion, topicOf);
        TimeSpan duration = time.GetElapsedTime(request.ReceivedAt);
        var faulty = request.Kind as FaultyRequest;
        log.Add(new KafkaRequest
        {
            Api = (Api)(short)request.ApiKey,
            Version = request.ApiVersion,
            Client = request.ClientId ?? "",
            Broker = broker,
            Topics = [.. names.Topics.Distinct()],
            Group = names.Groups.FirstOrDefault(),
            Errors = [.. ((request.Response as IResponse)?.FindErrors() ?? []).Select(error => error.Code).Distinct().Order().Select(error => error.KafkaName())],
            IsAnswered = request.Response is not null && faulty is not { TakesAnswer: true },
            Fault = faulty?.Effect.ToString(),
            Time = time.GetUtcNow() - duration,
            Duration = duration,
        });
    }

    private static ApiHandler? HandlerOf(RequestContext request) => request.Kind as ApiHandler ?? (request.Kind as InterceptedRequest)?.Handler;
}
