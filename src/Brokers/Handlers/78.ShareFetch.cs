using Compat.Brokers.Clients;
using Compat.Brokers.Cluster;
using Compat.Brokers.Fetching;
using Compat.Brokers.Requests;
using Compat.Brokers.Sharing;
using Compat.Coordination.Shares.Delivery;
using Compat.Log.Timing;
using Compat.Platform.Processes;
using Compat.Wire;
using Compat.Wire.Messages;
using PartitionData = Compat.Wire.Messages.ShareFetchResponse.PartitionData;

namespace Compat.Brokers.Handlers;

/// <summary>
/// ShareFetch: acquires available records for a member of a share group, and applies its acknowledgements (KIP-932). It waits up to MaxWaitMs
/// for a record. A session's first request names its partitions, and later ones name the changes. A response includes the partitions that its
/// request added, even without records. v2 can renew locks without reading (KIP-1222), and can limit by records instead of batches (KIP-1206).
/// </summary>
internal sealed class ShareFetchHandler(
    PartitionLookup lookup, ShareSupport support, DeadlineQueue deadlines, BurstWork deferred, TimeProvider time, int fetchMaxBytes)
    : ApiHandler<ShareFetchRequest, ShareFetchResponse>(ShareFetchRequest.UpToV2)
{
    private const sbyte RecordLimit = 1;

    private readonly ShareReader _reader = new(support);

    internal override bool WaitsForOthers => true;

    public override async ValueTask<ShareFetchResponse?> HandleAsync(ShareFetchRequest request, RequestContext context)
    {
        ErrorCode error = Check(request);
        ShareSession? session = null;
        if (error == ErrorCode.None)
        {
            error = request.ShareSessionEpoch == ShareSessions.InitialEpoch
                ? support.Sessions.TryBegin(request.GroupId!, request.MemberId!, context, out session)
                : support.Sessions.TryContinue(request.GroupId!, request.MemberId!, request.ShareSessionEpoch, context, out session);
        }

        if (error == ErrorCode.ShareSessionLimitReached)
        {
            // The delay slows the client, which retries immediately.
            var pause = TimeSpan.FromMilliseconds(Math.Max(0, request.MaxWaitMs));
            await Task.Delay(pause, time, context.ConnectionClosed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (error != ErrorCode.None)
        {
            return request.ErrorResponse(context.ApiVersion, error, error.Message());
        }

        // No top-level error may follow this point, because the client would conclude that its acknowledgements failed.
        List<AcknowledgedPartition> acknowledged = [.. Acknowledgements(request)];
        Task acknowledging = support.AcknowledgeAsync(session!, acknowledged, request.IsRenewAck, context.SeesTopic);
        bool isLast = request.ShareSessionEpoch == ShareSessions.FinalEpoch;
        (int count, List<ShareTarget> added) = isLast ? (0, []) : Update(session!, request);
        if (count > ShareSession.MaxPartitions)
        {
            // The client's next request gets SHARE_SESSION_NOT_FOUND, and it opens a session with its current partitions.
            isLast = true;
        }

        bool reads = !isLast && count > 0 && request.MaxRecords > 0 && request.MaxBytes > 0;
        ShareRead read = reads ? await ReadAsync(session!, request, context) : new ShareRead();
        context.Resources = read;
        read.CountBytesOut();
        Dictionary<ShareTarget, PartitionData> partitions = read.Results.ToDictionary(result => result.Target, result => result.Data);
        foreach (ShareTarget target in added)
        {
            ErrorCode refusal = support.Find(target, context.SeesTopic, out _);
            if (reads || refusal != ErrorCode.None)
            {
                partitions.TryAdd(target, ShareReader.WithoutRecords(target, refusal));
            }
        }

        await acknowledging;
        ShareFetchResponse response = Answer(partitions, acknowledged, context);
        response.AcquisitionLockTimeoutMs = support.Partitions.LimitsOf(request.GroupId!).LockMs;
        if (isLast)
        {
            support.Sessions.End(session!);
        }

        return response;
    }

    private ErrorCode Check(ShareFetchRequest request)
    {
        ErrorCode error = support.Check(request.GroupId, request.MemberId);
        bool readsNothing = request is { MaxBytes: 0, MinBytes: 0, MaxRecords: 0, MaxWaitMs: 0 };
        bool says = request.Topics.Any(topic => topic.Partitions.Any(partition => partition.AcknowledgementBatches.Count > 0));
        return error != ErrorCode.None ? error
            : request.IsRenewAck && !readsNothing ? ErrorCode.InvalidRequest
            : says && request.ShareSessionEpoch == ShareSessions.InitialEpoch ? ErrorCode.InvalidRequest
            : ErrorCode.None;
    }

    /// <summary>Applies the request's changes to the session; returns the number of its partitions, and the new ones.</summary>
    private static (int Count, List<ShareTarget> Added) Update(ShareSession session, ShareFetchRequest request)
    {
        lock (session)
        {
            List<ShareTarget> added = session.Update(
                request.Topics.SelectMany(topic => topic.Partitions.Select(partition => new ShareTarget(topic.TopicId, partition.PartitionIndex))),
                request.ForgottenTopicsData.SelectMany(topic => topic.Partitions.Select(partition => new ShareTarget(topic.TopicId, partition))));
            return (session.Count, added);
        }
    }

    private async ValueTask<ShareRead> ReadAsync(ShareSession session, ShareFetchRequest request, RequestContext context)
    {
        List<ShareTarget> targets = session.BeginRead(lookup.Image.AccessRules, context.ReceivedAt);
        int maxBytes = Math.Min(request.MaxBytes, fetchMaxBytes);
        var wanted = new Acquisition(session.MemberId, request.MaxRecords, request.BatchSize, request.ShareAcquireMode == RecordLimit);
        var plan = new ShareFetchPlan(session, targets, wanted, support.IsolationOf(session.GroupId), maxBytes)
        {
            MayRead = context.SeesTopic,

            // Kafka responds with the first partition whose state is loaded. That leaves the others to workers that start at the same time.
            ReadsOnePartition = targets.Exists(target => _reader.NeedsLoading(session.GroupId, target)),
        };
        ShareRead read = _reader.Read(plan);
        if (request.MaxWaitMs > 0 && !read.IsUrgent && read.Records == 0)
        {
            read.Dispose();
            var waiting = new WaitingShareFetch(_reader, plan, deadlines, deferred) { Damaged = read.Damaged };
            context.Work = waiting;
            int maxWaitMs = read.Damaged is null ? request.MaxWaitMs : Math.Min(request.MaxWaitMs, LastingDamage.MaxWaitMs);
            ValueTask<ShareRead> reading = waiting.WaitAsync(TimeSpan.FromMilliseconds(maxWaitMs), context.ConnectionClosed);
            context.Watch?.OnWaiting(context, waiting.End);
            read = await reading;
        }

        session.EndRead(plan, _reader);
        return read;
    }

    private ShareFetchResponse Answer(Dictionary<ShareTarget, PartitionData> partitions, List<AcknowledgedPartition> acknowledged, RequestContext context)
    {
        foreach (AcknowledgedPartition each in acknowledged)
        {
            (ShareTarget target, ErrorCode error) = (each.Target, each.Error);
            if (!partitions.TryGetValue(target, out PartitionData? data))
            {
                partitions.Add(target, data = ShareReader.WithoutRecords(target));
            }

            data.AcknowledgeErrorCode = error;
            data.AcknowledgeErrorMessage = error == ErrorCode.None ? null : error.Message();
        }

        foreach ((ShareTarget target, PartitionData data) in partitions)
        {
            (int leader, int epoch) = support.LeaderAfter(target, data.ErrorCode != ErrorCode.None ? data.ErrorCode : data.AcknowledgeErrorCode);
            data.CurrentLeader = new() { LeaderId = leader, LeaderEpoch = epoch };
        }

        CountAcquired(partitions, context);
        var response = new ShareFetchResponse();
        foreach (IGrouping<Uuid, KeyValuePair<ShareTarget, PartitionData>> topic in partitions.GroupBy(each => each.Key.TopicId))
        {
            response.Responses.Add(new() { TopicId = topic.Key, Partitions = [.. topic.Select(each => each.Value)] });
        }

        foreach (int leader in partitions.Values.Select(data => (int)data.CurrentLeader.LeaderId).Where(leader => leader >= 0).Distinct())
        {
            if (lookup.FindNode(leader, context.Connection) is { } node)
            {
                response.NodeEndpoints.Add(new() { NodeId = leader, Host = node.Host, Port = node.Port, Rack = node.Rack });
            }
        }

        return response;
    }

    private void CountAcquired(Dictionary<ShareTarget, PartitionData> partitions, RequestContext context)
    {
        foreach ((ShareTarget target, PartitionData data) in partitions)
        {
            if (data.ErrorCode == ErrorCode.None)
            {
                long records = data.AcquiredRecords.Sum(static acquired => acquired.LastOffset - acquired.FirstOffset + 1);
                ConnectionActivity.Of(context).CountAcquired(target.TopicId, records, lookup.Image.Topics, context.ReceivedAt);
            }
        }
    }

    private static IEnumerable<AcknowledgedPartition> Acknowledgements(ShareFetchRequest request) =>
        from topic in request.Topics
        from partition in topic.Partitions
        where partition.AcknowledgementBatches.Count > 0
        select new AcknowledgedPartition(new ShareTarget(topic.TopicId, partition.PartitionIndex),
            partition.AcknowledgementBatches.ConvertAll(batch => new Acknowledgement(batch.FirstOffset, batch.LastOffset, batch.AcknowledgeTypes)));
}
