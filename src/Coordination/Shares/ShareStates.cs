using Compat.Client.Peers;
using Compat.Coordination.Runtime;
using Compat.Platform;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Shares;

/// <summary>Calls the local or remote share coordinator, and retries while the coordinator is moving.</summary>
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

    // Only calls to another broker need the batchers, so a single broker never loads their types.
    private readonly Lazy<Batchers> _batchers = new(() => new Batchers(brokers, timeout));

    /// <inheritdoc/>
    public Task<ShareStateResult> StartAsync(ShareStateStart call) => AskAsync(call, coordinator.StartAsync, static all => all.Starts);

    /// <inheritdoc/>
    public Task<ShareStateResult> ReadAsync(ShareStateRead call) => AskAsync(call, coordinator.ReadAsync, static all => all.Reads);

    /// <inheritdoc/>
    public Task<ShareStateResult> WriteAsync(ShareStateWrite call) => AskAsync(call, coordinator.WriteAsync, static all => all.Writes);

    /// <inheritdoc/>
    public Task<ShareStateResult> SummarizeAsync(SharePartitionId id) => AskAsync(new ShareStateCall(id), coordinator.SummarizeAsync, static all => all.Summaries);

    /// <inheritdoc/>
    public Task<ShareStateResult> DeleteAsync(SharePartitionId id) => AskAsync(new ShareStateCall(id), coordinator.DeleteAsync, static all => all.Deletions);

    private async Task<ShareStateResult> AskAsync<TCall>(
        TCall call, Func<TCall, ValueTask<ShareStateResult>> here, Func<Batchers, RequestBatcher<TCall, ShareStateResult>> batcherOf)
        where TCall : ShareStateCall
    {
        long began = time.GetTimestamp();
        for (int failures = 1; ; failures++)
        {
            if (!coordinator.StateTopic.Exists)
            {
                await topics.CreateAsync([coordinator.Topic], CancellationToken.None).ConfigureAwait(false);
            }

            int? leader = coordinator.StateTopic.LeaderOf(call.Id.CoordinatorKey);
            ShareStateResult answer = leader is null ? ShareStateResult.Refused(ErrorCode.CoordinatorNotAvailable)
                : leader == nodeId ? await here(call).ConfigureAwait(false)
                : await batcherOf(_batchers.Value).SendAsync(leader.Value, call).ConfigureAwait(false);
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

    /// <summary>Sends each group's calls in one request. A request names a partition only once, because results are matched by partition.</summary>
    private static RequestBatcher<TCall, ShareStateResult> Batcher<TCall, TResponse>(
        BrokerChannels brokers, Func<List<TCall>, PeerRequest<TResponse>> toRequest, Func<TResponse, IEnumerable<PartitionStateResult>> answersOf)
        where TCall : ShareStateCall
        where TResponse : class, IWireMessage<TResponse>
    {
        return new(static _ => 1, SendAllAsync, static call => call.Id);

        async Task<IReadOnlyList<ShareStateResult>> SendAllAsync(int brokerId, IReadOnlyList<TCall> calls)
        {
            Dictionary<SharePartitionId, ShareStateResult> answers = [];
            await Task.WhenAll(calls.GroupBy(call => call.Id.GroupId).Select(group => SendAsync(brokerId, [.. group], answers))).ConfigureAwait(false);
            return [.. calls.Select(call => answers[call.Id])];
        }

        async Task SendAsync(int brokerId, List<TCall> group, Dictionary<SharePartitionId, ShareStateResult> answers)
        {
            using PeerResult<TResponse> answer = await brokers.SendAsync(brokerId, toRequest(group)).ConfigureAwait(false);
            var missing = ShareStateResult.Refused(answer.IsAnswered ? ErrorCode.UnknownServerError : ErrorCode.NetworkException);
            lock (answers)
            {
                group.ForEach(call => answers[call.Id] = missing);
                foreach (PartitionStateResult each in answer.IsAnswered ? answersOf(answer.Response) : [])
                {
                    answers[new SharePartitionId(group[0].Id.GroupId, each.TopicId, each.Partition)] = each.Answer;
                }
            }
        }
    }

    private sealed class Batchers(BrokerChannels brokers, TimeSpan timeout)
    {
        public RequestBatcher<ShareStateStart, ShareStateResult> Starts { get; } = Batcher<ShareStateStart, InitializeShareGroupStateResponse>(
            brokers, calls => PeerRequest.From(ApiKey.InitializeShareGroupState, 0, timeout, _ => ShareStateMessages.ToRequest(calls)), ShareStateMessages.ResultsOf);

        public RequestBatcher<ShareStateRead, ShareStateResult> Reads { get; } = Batcher<ShareStateRead, ReadShareGroupStateResponse>(
            brokers, calls => PeerRequest.From(ApiKey.ReadShareGroupState, 0, timeout, _ => ShareStateMessages.ToRequest(calls)), ShareStateMessages.ResultsOf);

        public RequestBatcher<ShareStateWrite, ShareStateResult> Writes { get; } = Batcher<ShareStateWrite, WriteShareGroupStateResponse>(
            brokers, calls => PeerRequest.From(ApiKey.WriteShareGroupState, NewestWrite, timeout, _ => ShareStateMessages.ToRequest(calls)), ShareStateMessages.ResultsOf);

        public RequestBatcher<ShareStateCall, ShareStateResult> Summaries { get; } = Batcher<ShareStateCall, ReadShareGroupStateSummaryResponse>(
            brokers, calls => PeerRequest.From(ApiKey.ReadShareGroupStateSummary, NewestSummary, timeout, _ => ShareStateMessages.ToSummaryRequest(calls)), ShareStateMessages.ResultsOf);

        public RequestBatcher<ShareStateCall, ShareStateResult> Deletions { get; } = Batcher<ShareStateCall, DeleteShareGroupStateResponse>(
            brokers, calls => PeerRequest.From(ApiKey.DeleteShareGroupState, 0, timeout, _ => ShareStateMessages.ToDeleteRequest(calls)), ShareStateMessages.ResultsOf);
    }
}
