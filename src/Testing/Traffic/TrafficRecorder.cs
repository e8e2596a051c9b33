using Compat.Brokers.Faults;
using Compat.Brokers.Requests;
using Compat.Client.Peers;
using Compat.Testing.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Testing.Traffic;

/// <summary>Notes the requests that one broker's clients send.</summary>
/// <param name="log">Where they are noted.</param>
/// <param name="members">Learns of the heartbeats among them.</param>
/// <param name="broker">The broker's id.</param>
/// <param name="topicOf">The name of a topic by its id; null if there is none.</param>
/// <param name="time">The clock that requests are stamped with.</param>
internal sealed class TrafficRecorder(TrafficLog log, LiveMembers members, int broker, Func<Uuid, string?> topicOf, TimeProvider time) : IRequestObserver
{
    private static readonly IReadOnlyList<ErrorCode> Errors = [.. Enum.GetValues<ErrorCode>().Where(error => error != ErrorCode.None)];

    /// <summary>The errors anywhere in an answer.</summary>
    public static IEnumerable<ErrorCode> ErrorsOf(IResponse response) => Errors.Where(response.HasError);

    /// <inheritdoc/>
    public void OnAnswered(RequestContext request)
    {
        if (request.Connection.SoftwareName == PeerOptions.SoftwareName || HandlerOf(request) is not { } handler)
        {
            return;
        }

        members.OnAnswered(request);
        var reader = new WireReader(request.Frame.Memory);
        RequestHeader.Read(ref reader, request.ClientId);
        object body = handler.Decode(reader.PeekRemaining(), request.ApiVersion);
        TimeSpan duration = time.GetElapsedTime(request.ReceivedAt);
        var faulty = request.Kind as FaultyRequest;
        log.Add(new KafkaRequest
        {
            Api = (Api)(short)request.ApiKey,
            Version = request.ApiVersion,
            Client = request.ClientId ?? "",
            Broker = broker,
            Topics = [.. RequestTopics.Of(body, topicOf).Distinct()],
            Group = GroupOf(body),
            Errors = request.Response is IResponse response ? [.. ErrorsOf(response).Select(error => error.KafkaName())] : [],
            IsAnswered = request.Response is not null && faulty is not { TakesAnswer: true },
            Fault = faulty?.Effect.ToString(),
            Time = time.GetUtcNow() - duration,
            Duration = duration,
        });
    }

    private static ApiHandler? HandlerOf(RequestContext request) => request.Kind as ApiHandler ?? (request.Kind as InterceptedRequest)?.Handler;

    private static string? GroupOf(object request) => request switch
    {
        JoinGroupRequest join => join.GroupId,
        SyncGroupRequest sync => sync.GroupId,
        HeartbeatRequest heartbeat => heartbeat.GroupId,
        LeaveGroupRequest leave => leave.GroupId,
        OffsetCommitRequest commit => commit.GroupId,
        OffsetFetchRequest { Groups: [{ } group, ..] } => group.GroupId,
        OffsetFetchRequest fetch => fetch.GroupId,
        TxnOffsetCommitRequest commit => commit.GroupId,
        AddOffsetsToTxnRequest add => add.GroupId,
        ConsumerGroupHeartbeatRequest heartbeat => heartbeat.GroupId,
        ShareGroupHeartbeatRequest heartbeat => heartbeat.GroupId,
        ShareFetchRequest fetch => fetch.GroupId,
        ShareAcknowledgeRequest acknowledge => acknowledge.GroupId,
        StreamsGroupHeartbeatRequest heartbeat => heartbeat.GroupId,
        _ => null,
    };
}
