using Compat.Client.Peers;
using Compat.Coordination.Runtime;
using Compat.Platform;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Shares;

/// <summary>Asks this broker's share coordinator, or another one over the network; again for a while when it is just moving.</summary>
/// <param name="nodeId">node.id of this broker.</param>
/// <param name="coordinator">The coordinator of this broker.</param>
/// <param name="topics">Creates the coordinator's topic.</param>
/// <param name="brokers">The other brokers.</param>
/// <param name="timeout">How long a call is retried.</param>
/// <param name="time">Paces the retries.</param>
public sealed class ShareStates(int nodeId, ShareCoordinator coordinator, AutoTopicCreator topics, BrokerChannels brokers, TimeSpan timeout, TimeProvider time) : IShareStates
{
    private const short NewestWrite = 1;
    private const short NewestSummary = 1;

    private readonly RequestBatcher<ShareStateStart, ShareStateAnswer> _starts = Batcher<ShareStateStart, InitializeShareGroupStateResponse>(
        brokers, call => call.Id, calls => PeerRequest.From(ApiKey.InitializeShareGroupState, 0, timeout, _ => ShareStateMessages.ToRequest(calls)),
        ShareStateMessages.AnswersOf);

    private readonly RequestBatcher<ShareStateRead, ShareStateAnswer> _reads = Batcher<ShareStateRead, ReadShareGroupStateResponse>(
        brokers, call => call.Id, calls => PeerRequest.From(ApiKey.ReadShareGroupState, 0, timeout, _ => ShareStateMessages.ToRequest(calls)),
        ShareStateMessages.AnswersOf);

    private readonly RequestBatcher<ShareStateWrite, ShareStateAnswer> _writes = Batcher<ShareStateWrite, WriteShareGroupStateResponse>(
        brokers, call => call.Id, calls => PeerRequest.From(ApiKey.WriteShareGroupState, NewestWrite, timeout, _ => ShareStateMessages.ToRequest(calls)),
        ShareStateMessages.AnswersOf);

    private readonly RequestBatcher<SharePartitionId, ShareStateAnswer> _summaries = Batcher<SharePartitionId, ReadShareGroupStateSummaryResponse>(
        brokers, id => id, ids => PeerRequest.From(ApiKey.ReadShareGroupStateSummary, NewestSummary, timeout, _ => ShareStateMessages.ToSummaryRequest(ids)),
        ShareStateMessages.AnswersOf);

    private readonly RequestBatcher<SharePartitionId, ShareStateAnswer> _deletions = Batcher<SharePartitionId, DeleteShareGroupStateResponse>(
        brokers, id => id, ids => PeerRequest.From(ApiKey.DeleteShareGroupState, 0, timeout, _ => ShareStateMessages.ToDeleteRequest(ids)),
        ShareStateMessages.AnswersOf);

    /// <inheritdoc/>
    public Task<ShareStateAnswer> StartAsync(ShareStateStart call) => AskAsync(call.Id, call, coordinator.StartAsync, _starts);

    /// <inheritdoc/>
    public Task<ShareStateAnswer> ReadAsync(ShareStateRead call) => AskAsync(call.Id, call, coordinator.ReadAsync, _reads);

    /// <inheritdoc/>
    public Task<ShareStateAnswer> WriteAsync(ShareStateWrite call) => AskAsync(call.Id, call, coordinator.WriteAsync, _writes);

    /// <inheritdoc/>
    public Task<ShareStateAnswer> SummarizeAsync(SharePartitionId id) => AskAsync(id, id, coordinator.SummarizeAsync, _summaries);

    /// <inheritdoc/>
    public Task<ShareStateAnswer> DeleteAsync(SharePartitionId id) => AskAsync(id, id, coordinator.DeleteAsync, _deletions);

    private async Task<ShareStateAnswer> AskAsync<TCall>(
        SharePartitionId id, TCall call, Func<TCall, ValueTask<ShareStateAnswer>> here, RequestBatcher<TCall, ShareStateAnswer> elsewhere)
    {
        long began = time.GetTimestamp();
        for (int failures = 1; ; failures++)
        {
            if (!coordinator.StateTopic.Exists)
            {
                await topics.CreateAsync([coordinator.Topic], CancellationToken.None).ConfigureAwait(false);
            }

            int? leader = coordinator.StateTopic.LeaderOf(id.CoordinatorKey);
            ShareStateAnswer answer = leader is null ? ShareStateAnswer.Refused(ErrorCode.CoordinatorNotAvailable)
                : leader == nodeId ? await here(call).ConfigureAwait(false)
                : await elsewhere.SendAsync(leader.Value, call).ConfigureAwait(false);
            if (!IsMoving(answer.ErrorCode) || time.GetElapsedTime(began) >= timeout)
            {
                return answer;
            }

            TimeSpan pause = Retries.After(failures);
            await Task.Delay(pause, time).ConfigureAwait(false);
        }
    }

    private static Backoff Retries => Backoff.FromMilliseconds(10, 500);

    private static bool IsMoving(ErrorCode error) =>
        error is ErrorCode.CoordinatorNotAvailable or ErrorCode.NotCoordinator or ErrorCode.CoordinatorLoadInProgress or ErrorCode.NetworkException;

    /// <summary>Sends the calls about a group in one request. A partition is in it once, since its answer is found by its name.</summary>
    private static RequestBatcher<TCall, ShareStateAnswer> Batcher<TCall, TResponse>(
        BrokerChannels brokers,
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
                using PeerAnswer<TResponse> answer = await brokers.SendAsync(brokerId, toRequest([.. group.Select(index => calls[index])])).ConfigureAwait(false);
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
