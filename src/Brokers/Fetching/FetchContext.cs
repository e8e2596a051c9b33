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
    private readonly object? _grant;
    private readonly int _sessionEpoch;
    private readonly bool _wantsSession;
    private readonly bool _usesTopicIds;

    private FetchContext(
        FetchSessionCache cache, IReadOnlyList<FetchTarget> targets, bool usesTopicIds, bool wantsSession, FetchSession? session, ErrorCode error, object? grant = null)
    {
        _grant = grant;
        _cache = cache;
        Targets = targets;
        _usesTopicIds = usesTopicIds;
        _wantsSession = wantsSession;
        _session = session;
        _sessionEpoch = session?.Epoch ?? FetchEpoch.Final;
        ErrorCode = error;
    }

    /// <summary>The session error that prevents the read, or None.</summary>
    public ErrorCode ErrorCode { get; }

    /// <summary>The partitions to read, in order.</summary>
    public IReadOnlyList<FetchTarget> Targets { get; }

    /// <summary>Finds or prepares the session that a request asks for, and what it reads.</summary>
    /// <param name="cache">The sessions.</param>
    /// <param name="request">The request.</param>
    /// <param name="usesTopicIds">Whether it names topics by their ids.</param>
    /// <param name="grant">The client's authorization. A session continues only with the same grant.</param>
    public static FetchContext Create(FetchSessionCache cache, FetchRequest request, bool usesTopicIds, object? grant = null)
    {
        if (request.SessionEpoch is not (FetchEpoch.Initial or FetchEpoch.Final))
        {
            return Continue(cache, request, usesTopicIds, grant);
        }

        // A full request closes the session that it names.
        cache.Remove(request.SessionId);
        bool wantsSession = request.SessionEpoch == FetchEpoch.Initial;
        return new FetchContext(cache, ListTargets(request, usesTopicIds), usesTopicIds, wantsSession, session: null, ErrorCode.None, grant);
    }

    /// <summary>
    /// Builds the response from the results, which are in the order of <see cref="Targets"/>. Within a session it contains only changed partitions.
    /// </summary>
    public FetchResponse Answer(IReadOnlyList<(FetchKey Key, FetchResponse.PartitionData Data)> results)
    {
        var response = new FetchResponse { SessionId = FetchEpoch.NoSession, ErrorCode = ErrorCode };
        if (_session is not null)
        {
            AnswerWithinSession(response, _session, results);
            return response;
        }

        foreach ((FetchKey key, FetchResponse.PartitionData data) in results)
        {
            Add(response, key, data);
        }

        if (_wantsSession && !NamesTooManyUnknown(results) && _cache.TryCreate(results.Count, _usesTopicIds, _grant) is FetchSession created)
        {
            Remember(created, results);
            response.SessionId = created.Id;
        }

        return response;
    }

    private static FetchContext Continue(FetchSessionCache cache, FetchRequest request, bool usesTopicIds, object? grant)
    {
        FetchSession? session = cache.Find(request.SessionId);
        if (session is null || !Equals(session.Grant, grant))
        {
            return Refuse(cache, ErrorCode.FetchSessionIdNotFound);
        }

        lock (session)
        {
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

            session.Epoch = FetchEpoch.Next(session.Epoch);
            return new FetchContext(cache, [.. session.Targets], usesTopicIds, wantsSession: false, session, ErrorCode.None);
        }
    }

    private static bool NamesTooManyUnknown(IReadOnlyList<(FetchKey Key, FetchResponse.PartitionData Data)> results) =>
        results.Count > MaxUnknownPartitions
        && results.Count(result => result.Data.ErrorCode is ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId) > MaxUnknownPartitions;

    private static FetchContext Refuse(FetchSessionCache cache, ErrorCode error) =>
        new(cache, [], usesTopicIds: false, wantsSession: false, session: null, error);

    private static void Update(FetchSession session, FetchRequest request, bool usesTopicIds)
    {
        foreach (FetchTarget target in ListTargets(request, usesTopicIds))
        {
            session.Set(target);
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
        var targets = new List<FetchTarget>();
        foreach (FetchRequest.FetchTopic topic in request.Topics)
        {
            foreach (FetchRequest.FetchPartition partition in topic.Partitions)
            {
                FetchKey key = KeyOf(topic.Topic, topic.TopicId, partition.Partition, usesTopicIds);
                targets.Add(new FetchTarget(
                    key, partition.FetchOffset, partition.PartitionMaxBytes, partition.CurrentLeaderEpoch, partition.LastFetchedEpoch, partition.LogStartOffset));
            }
        }

        return targets;
    }

    private static FetchKey KeyOf(string topic, Uuid topicId, int partition, bool usesTopicIds) =>
        usesTopicIds ? new FetchKey("", topicId, partition) : new FetchKey(topic, Uuid.Zero, partition);

    private void AnswerWithinSession(
        FetchResponse response, FetchSession session, IReadOnlyList<(FetchKey Key, FetchResponse.PartitionData Data)> results)
    {
        lock (session)
        {
            if (session.Epoch != _sessionEpoch)
            {
                // The client sent its next request without waiting for this response.
                response.ErrorCode = ErrorCode.InvalidFetchSessionEpoch;
                return;
            }

            response.SessionId = session.Id;
            if (NamesTooManyUnknown(results))
            {
                // The client's next request is a full one, with the partitions that it still wants.
                _cache.Remove(session.Id);
                response.SessionId = FetchEpoch.NoSession;
            }

            foreach ((FetchKey key, FetchResponse.PartitionData data) in results)
            {
                if (session.ShouldInclude(key, data))
                {
                    Add(response, key, data);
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
