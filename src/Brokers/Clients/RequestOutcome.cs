using Compat.Brokers.Faults;
using Compat.Brokers.Requests;
using Compat.Wire;

namespace Compat.Brokers.Clients;

/// <summary>Turns a request that was no plain success into reports: one for each error and topic, or else one for the request.</summary>
internal sealed class RequestOutcome(ClientSources sources, RequestContext request, ClientIdentity client, Moment now)
{
    /// <summary>The most reports of one request.</summary>
    public const int MaxReports = 8;

    /// <summary>The most partitions in a report.</summary>
    public const int MaxPartitions = 16;

    private readonly RequestNames? _names = sources.NamesOf(request);

    // The end of a fetch session only prepares the fault's hit, and is not in the list of faults.
    private readonly Fault? _fault = (request.Kind as FaultyRequest)?.Fault is { Id: > 0 } fault ? fault : null;

    public List<RequestReport> Report(List<ResponseError>? errors, bool isLong)
    {
        List<RequestReport> reports = [];
        if (errors is null || _fault is { Effect: FaultEffect.LoseAnswer or FaultEffect.CutAnswer })
        {
            reports.Add(Create(null));
            Explain(reports[0], isLong);
            return reports;
        }

        ResponseError? previous = null;
        foreach (ResponseError error in errors)
        {
            if (previous is null || error.Code != previous.Code || error.Topic != previous.Topic || error.TopicId != previous.TopicId || error.Group != previous.Group)
            {
                if (reports.Count == MaxReports)
                {
                    break;
                }

                reports.Add(Create(error));
                Explain(reports[^1], error);
            }

            if (error.Partition >= 0 && reports[^1].Partitions.Count < MaxPartitions)
            {
                reports[^1].Partitions.Add(error.Partition);
            }

            previous = error;
        }

        return reports;
    }

    private RequestReport Create(ResponseError? error) => new(client)
    {
        Broker = sources.NodeId,
        Api = request.ApiKey.ToString(),
        Version = request.ApiVersion,
        Topic = ClientIdentity.Clip(error?.Topic ?? (error is not null && error.TopicId != Uuid.Zero ? sources.TopicOf(error.TopicId)
            : _names is { Topics: [var topic, ..] } ? topic : _fault?.Topic)),
        IsTopicById = error?.Topic is null || error.TopicId != Uuid.Zero,
        Group = ClientIdentity.Clip(error?.Group ?? (_names is { Groups: [var group, ..] } ? group : FindCoordinatedGroup())),
        FirstAt = now.Time,
        LastAt = now.Time,
        DurationMs = now.Between(request.ReceivedAt, now.Timestamp),
    };

    private string? FindCoordinatedGroup() =>
        request.Request is Wire.Messages.FindCoordinatorRequest { KeyType: 0 } find ? find.CoordinatorKeys is [var key, ..] ? key : find.Key : null;

    private void Explain(RequestReport report, ResponseError error)
    {
        report.Error = error.Code.KafkaName();
        if (_fault is { Effect: FaultEffect.Answer } && _fault.Error == error.Code)
        {
            ExplainFault(report, _fault);
        }
        else
        {
            new ErrorExplanations(sources, request, report, error).Explain();
        }
    }

    private void Explain(RequestReport report, bool isLong)
    {
        if (_fault is not null)
        {
            ExplainFault(report, _fault);
        }
        else if (request.ClosesConnection)
        {
            (report.IsFailed, report.Reason, report.Message) = (true, Reasons.Closed, "The broker closed the connection in place of a response. Its log has the reason.");
        }
        else if (request.Quota is { } quota)
        {
            (report.Reason, report.Setting) = (Reasons.Quota, quota);
            report.Message = $"The client exceeded its quota {quota}, so its next request waited {Wording.Duration((long)request.ThrottleTime.TotalMilliseconds)}.";
        }
        else if (isLong)
        {
            WaitExplanations.ExplainEnded(report, request);
        }
    }

    private void ExplainFault(RequestReport report, Fault fault)
    {
        bool isAbandoned = request.Request is null && request.Response is null && !request.ClosesConnection;
        string took = Wording.Duration((long)report.DurationMs);
        (report.Reason, report.Fault) = (Reasons.Fault, fault.Id);
        report.IsFailed = isAbandoned || fault.Effect is not (FaultEffect.Hold or FaultEffect.Delay);
        FaultEffectText text = FaultEffectText.Of(fault.Effect);
        report.Message = $"Injected fault {fault.Id} " + text switch
        {
            { Effect: FaultEffect.Answer } when request.ClosesConnection =>
                $"failed the request with {fault.Error.KafkaName()}. With acks=0 that closes the connection.",
            { Effect: FaultEffect.Close } when request.Kind is LateFaultyRequest => "closed the connection while the request waited.",
            { Abandoned: { } abandoned } when isAbandoned => abandoned(took),
            _ => text.Past(fault, took),
        };
    }
}
