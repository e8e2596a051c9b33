using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Fetching;

/// <summary>The session handling of a Fetch: which partitions it reads, and which results its response contains.</summary>
internal sealed class FetchContext
{
    // Existing partitions bound a session's size, but clients can invent any number of names.
    private const int MaxUnknownPartitions = 1_000;

    private readonly FetchSessionCache _cache;
    private readonly FetchSession? _session;
    private readonly List<FetchTarget> _targets;
    private readonly object? _grant;
    private readonly int _sessionEpoch;
    private readonly bool _wantsSession;
    private readonly bool _usesTopicIds;

    private FetchContext(
        FetchSessionCache cache, List<FetchTarget> targets, bool usesTopicIds, bool wantsSession, FetchSession? session, ErrorCode error, object? grant = null)
    {
        _grant = grant;
        _cache = cache;
        _targets = targets;
        HasIdlePartitions = session?.Count > targets.Count;
        _usesTopicIds = usesTopicIds;
        _wantsSession = wantsSession;
        _session = session;
        _sessionEpoch = session?.Epoch ?? FetchEpoch.Final;
        ErrorCode = error;
    }

    /// <summary>The session error that prevents the read, or None.</summary>
    public ErrorCode ErrorCode { get; }

    /// <summary>The partitions to read, in order. <see cref="Extend"/> changes the list.</summary>
    public IReadOnlyList<FetchTarget> Targets => _targets;

    /// <summary>Whether the session had further partitions when the request arrived. They exist and had no news.</summary>
    public bool HasIdlePartitions { get; }

    /// <summary>Finds or prepares the session that a request asks for, and what it reads.</summary>
    /// <param name="cache">The sessions.</param>
    /// <param name="request">The request.</param>
    /// <param name="usesTopicIds">Whether it names topics by their ids.</param>
    /// <param name="grant">The client's authorization. A session continues only with the same grant.</param>
    /// <param name="conditions">What else the results depend on.</param>
    public static FetchContext Create(
        FetchSessionCache cache, FetchRequest request, bool usesTopicIds, object? grant = null, in FetchConditions conditions = default)
    {
        if (request.SessionEpoch is not (FetchEpoch.Initial or FetchEpoch.Final))
        {
            return Continue(cache, request, usesTopicIds, grant, conditions);
        }

        // A full request closes the session that it names.
        cache.Remove(request.SessionId);
        bool wantsSession = request.SessionEpoch == FetchEpoch.Initial;
        return new FetchContext(cache, ListTargets(request, usesTopicIds), usesTopicIds, wantsSession, session: null, ErrorCode.None, grant);
    }

    /// <summary>All partitions of the fetch, including the idle ones. Any thread may call it.</summary>
    public IReadOnlyList<FetchTarget> ListAllTargets()
    {
        if (_session is null)
        {
            return _targets;
        }

        lock (_session)
        {
            return [.. _session.Targets];
        }
    }

    /// <summary>Adds the partitions that are no longer idle to <see cref="Targets"/> and to the request's wait.</summary>
    public void Extend(IWaitingRead waiting)
    {
        if (_session is null)
        {
            return;
        }

        lock (_session)
        {
            if (_session.Epoch != _sessionEpoch)
            {
                waiting.End();
            }
            else if (_session.Active.Extend(waiting))
            {
                _session.ListActive(_targets);
            }
        }
    }

    /// <summary>
    /// Builds the response from the results, which are in the order of <see cref="Targets"/>. Within a session it contains only changed partitions.
    /// </summary>
    /// <param name="results">The results.</param>
    /// <param name="source">How they were read. Without it, no partition becomes idle.</param>
    public FetchResponse Answer(IReadOnlyList<(FetchKey Key, FetchResponse.PartitionData Data)> results, (FetchReader Reader, FetchPlan Plan)? source = null)
    {
        var response = new FetchResponse { SessionId = FetchEpoch.NoSession, ErrorCode = ErrorCode };
        if (_session is not null)
        {
            AnswerWithinSession(response, _session, results, source);
            return response;
        }

        foreach ((FetchKey key, FetchResponse.PartitionData data) in results)
        {
            Add(response, key, data);
        }

        bool isOfFollower = source?.Plan.Replica is not null;
        if (_wantsSession && !NamesTooManyUnknown(results) && _cache.TryCreate(results.Count, _usesTopicIds, _grant, isOfFollower) is FetchSession created)
        {
            Remember(created, results);
            response.SessionId = created.Id;
        }

        return response;
    }

    private static FetchContext Continue(FetchSessionCache cache, FetchRequest request, bool usesTopicIds, object? grant, in FetchConditions conditions)
    {
        FetchSession? session = cache.Find(request.SessionId);
        if (session is null)
        {
            return Refuse(cache, ErrorCode.FetchSessionIdNotFound);
        }

        lock (session)
        {
            if (!Equals(session.Grant, grant))
            {
                // After a change of the ACLs, the owner starts a new session without closing this one.
                if (session.ConnectionId == conditions.ConnectionId)
                {
                    cache.Remove(session.Id);
                }

                return Refuse(cache, ErrorCode.FetchSessionIdNotFound);
            }

            if (session.Epoch != request.SessionEpoch)
            {
                return Refuse(cache, ErrorCode.InvalidFetchSessionEpoch);
            }

            if (session.UsesTopicIds != usesTopicIds)
            {
                return Refuse(cache, ErrorCode.FetchSessionTopicIdError);
            }

            Update(session, request, usesTopicIds);
            if (session.Count == 0)
            {
                cache.Remove(session.Id);
                return new FetchContext(cache, [], usesTopicIds, wantsSession: false, session: null, ErrorCode.None);
            }

            session.BeginRequest(conditions);
            List<FetchTarget> targets = [];
            session.ListActive(targets);
            return new FetchContext(cache, targets, usesTopicIds, wantsSession: false, session, ErrorCode.None);
        }
    }

    private static bool NamesTooManyUnknown(IReadOnlyList<(FetchKey Key, FetchResponse.PartitionData Data)> results) =>
        results.Count > MaxUnknownPartitions
        && results.Count(result => result.Data.ErrorCode is ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId) > MaxUnknownPartitions;

    private static FetchContext Refuse(FetchSessionCache cache, ErrorCode error) =>
        new(cache, [], usesTopicIds: false, wantsSession: false, session: null, error);

    private static void Update(FetchSession session, FetchRequest request, bool usesTopicIds)
    {
        foreach (FetchRequest.FetchTopic topic in request.Topics)
        {
            foreach (FetchRequest.FetchPartition partition in topic.Partitions)
            {
                session.Set(TargetOf(topic, partition, usesTopicIds));
            }
        }

        foreach (FetchRequest.ForgottenTopic topic in request.ForgottenTopicsData)
        {
            foreach (int partition in topic.Partitions)
            {
                session.Forget(KeyOf(topic.Topic, topic.TopicId, partition, usesTopicIds));
            }
        }
    }

    private static List<FetchTarget> ListTargets(FetchRequest request, bool usesTopicIds)
    {
        var targets = new List<FetchTarget>(CountPartitions(request));
        foreach (FetchRequest.FetchTopic topic in request.Topics)
        {
            foreach (FetchRequest.FetchPartition partition in topic.Partitions)
            {
                targets.Add(TargetOf(topic, partition, usesTopicIds));
            }
        }

        return targets;
    }

    private static int CountPartitions(FetchRequest request)
    {
        int count = 0;
        foreach (FetchRequest.FetchTopic topic in request.Topics)
        {
            count += topic.Partitions.Count;
        }

        return count;
    }

    private static FetchTarget TargetOf(FetchRequest.FetchTopic topic, FetchRequest.FetchPartition partition, bool usesTopicIds) => new(
        KeyOf(topic.Topic, topic.TopicId, partition.Partition, usesTopicIds),
        partition.FetchOffset, partition.PartitionMaxBytes, partition.CurrentLeaderEpoch, partition.LastFetchedEpoch, partition.LogStartOffset);

    private static FetchKey KeyOf(string topic, Uuid topicId, int partition, bool usesTopicIds) =>
        usesTopicIds ? new FetchKey("", topicId, partition) : new FetchKey(topic, Uuid.Zero, partition);

    private void AnswerWithinSession(
        FetchResponse response,
        FetchSession session,
        IReadOnlyList<(FetchKey Key, FetchResponse.PartitionData Data)> results,
        (FetchReader Reader, FetchPlan Plan)? source)
    {
        lock (session)
        {
            if (session.Epoch != _sessionEpoch)
            {
                // The client sent its next request without waiting for this response.
                response.ErrorCode = ErrorCode.InvalidFetchSessionEpoch;
                return;
            }

            session.Active.EndRequest();
            response.SessionId = session.Id;
            if (NamesTooManyUnknown(results))
            {
                // The client's next request is a full one, with the partitions that it still wants.
                _cache.Remove(session.Id);
                response.SessionId = FetchEpoch.NoSession;
            }

            foreach ((FetchKey key, FetchResponse.PartitionData data) in results)
            {
                if (session.Find(key) is not { } partition)
                {
                    continue;
                }

                if (data.Records.Size > 0)
                {
                    // The response's size limit must not starve the other partitions.
                    session.Active.MoveToEnd(partition);
                }

                if (partition.Remember(data))
                {
                    partition.Activate();
                    Add(response, key, data);
                }
                else if (source is var (reader, plan))
                {
                    partition.OnRead(reader.FindSettled(plan, partition.Target, data));
                }
            }
        }
    }

    private void Remember(FetchSession session, IReadOnlyList<(FetchKey Key, FetchResponse.PartitionData Data)> results)
    {
        lock (session)
        {
            for (int i = 0; i < results.Count; i++)
            {
                session.Set(Targets[i]).Remember(results[i].Data);
            }
        }
    }

    private static void Add(FetchResponse response, FetchKey key, FetchResponse.PartitionData data)
    {
        FetchResponse.FetchableTopicResponse? topic = response.Responses.Count > 0 ? response.Responses[^1] : null;
        if (topic is null || topic.Topic != key.Topic || topic.TopicId != key.TopicId)
        {
            topic = new FetchResponse.FetchableTopicResponse { Topic = key.Topic, TopicId = key.TopicId };
            response.Responses.Add(topic);
        }

        topic.Partitions.Add(data);
    }
}
