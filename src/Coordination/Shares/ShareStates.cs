using Compat.Client.Peers;
using Compat.Coordination.Transactions;
using Compat.Platform;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Shares;

/// <summary>Asks this broker's share coordinator, or another one over the network; again for a while when it is just moving.</summary>
public sealed class ShareStates : IShareStates
{
    private const short NewestWrite = 1;
    private const short NewestSummary = 1;

    private readonly int _nodeId;
    private readonly ShareCoordinator _coordinator;
    private readonly MetadataLoader _metadata;
    private readonly IAutoTopicCreator _topics;
    private readonly BrokerChannels _brokers;
    private readonly TimeSpan _requestTimeout;
    private readonly TimeProvider _time;
    private readonly RequestBatcher<ShareStateStart, ShareStateAnswer> _starts;
    private readonly RequestBatcher<ShareStateRead, ShareStateAnswer> _reads;
    private readonly RequestBatcher<ShareStateWrite, ShareStateAnswer> _writes;
    private readonly RequestBatcher<SharePartitionId, ShareStateAnswer> _summaries;
    private readonly RequestBatcher<SharePartitionId, ShareStateAnswer> _deletions;

    /// <summary>Makes an asker.</summary>
    /// <param name="nodeId">node.id of this broker.</param>
    /// <param name="coordinator">The coordinator of this broker.</param>
    /// <param name="metadata">Who leads which partition.</param>
    /// <param name="topics">Creates the coordinator's topic.</param>
    /// <param name="brokers">The other brokers.</param>
    /// <param name="requestTimeout">How long it is tried.</param>
    /// <param name="time">For the pauses between two attempts.</param>
    public ShareStates(
        int nodeId, ShareCoordinator coordinator, MetadataLoader metadata, IAutoTopicCreator topics, BrokerChannels brokers, TimeSpan requestTimeout, TimeProvider time)
    {
        _nodeId = nodeId;
        _coordinator = coordinator;
        _metadata = metadata;
        _topics = topics;
        _brokers = brokers;
        _requestTimeout = requestTimeout;
        _time = time;
        _starts = Batcher<ShareStateStart, InitializeShareGroupStateResponse>(
            call => call.Id, calls => PeerRequest.From(ApiKey.InitializeShareGroupState, 0, requestTimeout, _ => ShareStateMessages.ToRequest(calls)), ShareStateMessages.AnswersOf);
        _reads = Batcher<ShareStateRead, ReadShareGroupStateResponse>(
            call => call.Id, calls => PeerRequest.From(ApiKey.ReadShareGroupState, 0, requestTimeout, _ => ShareStateMessages.ToRequest(calls)), ShareStateMessages.AnswersOf);
        _writes = Batcher<ShareStateWrite, WriteShareGroupStateResponse>(
            call => call.Id, calls => PeerRequest.From(ApiKey.WriteShareGroupState, NewestWrite, requestTimeout, _ => ShareStateMessages.ToRequest(calls)), ShareStateMessages.AnswersOf);
        _summaries = Batcher<SharePartitionId, ReadShareGroupStateSummaryResponse>(
            id => id, ids => PeerRequest.From(ApiKey.ReadShareGroupStateSummary, NewestSummary, requestTimeout, _ => ShareStateMessages.ToSummaryRequest(ids)), ShareStateMessages.AnswersOf);
        _deletions = Batcher<SharePartitionId, DeleteShareGroupStateResponse>(
            id => id, ids => PeerRequest.From(ApiKey.DeleteShareGroupState, 0, requestTimeout, _ => ShareStateMessages.ToDeleteRequest(ids)), ShareStateMessages.AnswersOf);
    }

    /// <inheritdoc/>
    public Task<ShareStateAnswer> StartAsync(ShareStateStart call) => AskAsync(call.Id, call, _coordinator.StartAsync, _starts);

    /// <inheritdoc/>
    public Task<ShareStateAnswer> ReadAsync(ShareStateRead call) => AskAsync(call.Id, call, _coordinator.ReadAsync, _reads);

    /// <inheritdoc/>
    public Task<ShareStateAnswer> WriteAsync(ShareStateWrite call) => AskAsync(call.Id, call, _coordinator.WriteAsync, _writes);

    /// <inheritdoc/>
    public Task<ShareStateAnswer> SummarizeAsync(SharePartitionId id) => AskAsync(id, id, _coordinator.SummarizeAsync, _summaries);

    /// <inheritdoc/>
    public Task<ShareStateAnswer> DeleteAsync(SharePartitionId id) => AskAsync(id, id, _coordinator.DeleteAsync, _deletions);

    private async Task<ShareStateAnswer> AskAsync<TCall>(
        SharePartitionId id, TCall call, Func<TCall, ValueTask<ShareStateAnswer>> here, RequestBatcher<TCall, ShareStateAnswer> elsewhere)
    {
        long began = _time.GetTimestamp();
        for (int failures = 1; ; failures++)
        {
            int? leader = await FindLeaderAsync(id).ConfigureAwait(false);
            ShareStateAnswer answer = leader is null ? ShareStateAnswer.Refused(ErrorCode.CoordinatorNotAvailable)
                : leader == _nodeId ? await here(call).ConfigureAwait(false)
                : await elsewhere.SendAsync(leader.Value, call).ConfigureAwait(false);
            if (!IsMoving(answer.ErrorCode) || _time.GetElapsedTime(began) >= _requestTimeout)
            {
                return answer;
            }

            TimeSpan pause = Retries.After(failures);
            await Task.Delay(pause, _time).ConfigureAwait(false);
        }
    }

    private static Backoff Retries => Backoff.FromMilliseconds(10, 500);

    private static bool IsMoving(ErrorCode error) =>
        error is ErrorCode.CoordinatorNotAvailable or ErrorCode.NotCoordinator or ErrorCode.CoordinatorLoadInProgress or ErrorCode.NetworkException;

    private async ValueTask<int?> FindLeaderAsync(SharePartitionId id)
    {
        if (!_metadata.Image.Topics.TryGet(_coordinator.Topic, out _))
        {
            await _topics.CreateAsync([_coordinator.Topic], CancellationToken.None).ConfigureAwait(false);
        }

        return _metadata.Image.Topics.Partition(new TopicPartition(_coordinator.Topic, _coordinator.PartitionFor(id.CoordinatorKey))) is { Leader: >= 0 } partition
            ? partition.Leader
            : null;
    }

    /// <summary>Sends the calls about a group in one request. A partition is in it once, since its answer is found by its name.</summary>
    private RequestBatcher<TCall, ShareStateAnswer> Batcher<TCall, TResponse>(
        Func<TCall, SharePartitionId> idOf,
        Func<IReadOnlyCollection<TCall>, PeerRequest<TResponse>> toRequest,
        Func<TResponse, IEnumerable<(Uuid TopicId, int Partition, ShareStateAnswer Answer)>> answersOf)
        where TResponse : class, IWireMessage<TResponse> => new(static _ => 1, async (brokerId, calls) =>
        {
            var answers = new ShareStateAnswer[calls.Count];
            int[] left = [.. Enumerable.Range(0, calls.Count)];
            while (left.Length > 0)
            {
                int[] next = [.. left.DistinctBy(index => idOf(calls[index]))];
                await Task.WhenAll(next.GroupBy(index => idOf(calls[index]).GroupId).Select(group => SendAsync([.. group]))).ConfigureAwait(false);
                left = [.. left.Except(next)];
            }

            return answers;

            async Task SendAsync(int[] group)
            {
                using PeerAnswer<TResponse> answer = await _brokers.SendAsync(brokerId, toRequest([.. group.Select(index => calls[index])])).ConfigureAwait(false);
                Dictionary<(Uuid, int), ShareStateAnswer> known = [];
                foreach ((Uuid topicId, int partition, ShareStateAnswer each) in answer.IsAnswered ? answersOf(answer.Response) : [])
                {
                    known[(topicId, partition)] = each;
                }

                ErrorCode missing = answer.IsAnswered ? ErrorCode.UnknownServerError : ErrorCode.NetworkException;
                foreach (int index in group)
                {
                    SharePartitionId id = idOf(calls[index]);
                    answers[index] = known.GetValueOrDefault((id.TopicId, id.Partition)) ?? ShareStateAnswer.Refused(missing);
                }
            }
        });
}
