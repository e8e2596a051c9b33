using Compat.Client.Peers;
using Compat.Platform;
using Compat.Platform.Background;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Partitions;

/// <summary>
/// Maintains the ISRs of the partitions that this broker leads. It sends their proposals to the controller in batches, one
/// request at a time, and retries until a proposal is answered or obsolete. It also checks periodically for lagging followers.
/// </summary>
/// <param name="brokerId">node.id of this broker.</param>
/// <param name="brokerEpoch">The epoch of its registration.</param>
/// <param name="controller">Returns the channel to the active controller, which is resolved on use.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The logger.</param>
public sealed partial class IsrKeeper(
    int brokerId, Func<long> brokerEpoch, Func<IControllerChannel> controller, TimeProvider time, ILogger<IsrKeeper> logger) : IIsrChanges, IAsyncDisposable
{
    internal const short FirstVersion = 2;

    private const short FirstWithEpochs = 3;

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly Dictionary<Partition, IsrProposal> _waiting = [];
    private readonly CancellationTokenSource _stopping = new();
    private readonly RepeatedFailure _refusals = new(time);
    private ITimer? _timer;
    private Task _sending = Task.CompletedTask;

    /// <summary>Starts checking for lagging followers, every half of replica.lag.time.max.ms.</summary>
    public void Start(PartitionRegistry partitions, long replicaLagTimeMaxMs)
    {
        var interval = TimeSpan.FromMilliseconds(Math.Max(1, replicaLagTimeMaxMs / 2));
        _timer = time.CreateTimer(_ => RemoveLaggards(partitions), null, interval, interval);
    }

    /// <inheritdoc/>
    public void Submit(IsrProposal proposal)
    {
        lock (_lock)
        {
            // A partition's later proposal is based on a newer state, so it replaces the earlier one.
            _waiting[proposal.Partition] = proposal;
            if (_sending.IsCompleted && !_stopping.IsCancellationRequested)
            {
                _sending = Task.Run(() => time.RunWorkAsync("ISR changes", OnFailure.Retry, SendAllAsync, _stopping.Token));
            }
        }
    }

    /// <summary>Stops, and cancels the in-flight request.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_timer is not null)
        {
            await _timer.DisposeAsync().ConfigureAwait(false);
        }
        Task sending;
        lock (_lock)
        {
            _stopping.Cancel();
            sending = _sending;
        }
        await sending.ConfigureAwait(false);
    }

    /// <summary>Builds the request for some proposals. Before version 3, ISR members have no broker epochs (KIP-903).</summary>
    internal static AlterPartitionRequest Describe(IEnumerable<IsrProposal> proposals, int brokerId, long brokerEpoch, short version)
    {
        var request = new AlterPartitionRequest { BrokerId = brokerId, BrokerEpoch = brokerEpoch };
        foreach (IGrouping<Uuid, IsrProposal> topic in proposals.GroupBy(proposal => proposal.Partition.TopicId))
        {
            request.Topics.Add(new() { TopicId = topic.Key, Partitions = [.. topic.Select(proposal => Describe(proposal, version))] });
        }
        return request;
    }

    /// <summary>One partition of a request.</summary>
    internal static AlterPartitionRequest.PartitionData Describe(int index, int leaderEpoch, int partitionEpoch, IEnumerable<IsrMember> isr, short version) => new()
    {
        PartitionIndex = index,
        LeaderEpoch = leaderEpoch,
        PartitionEpoch = partitionEpoch,
        NewIsr = version < FirstWithEpochs ? [.. isr.Select(member => member.BrokerId)] : [],
        NewIsrWithEpochs = version < FirstWithEpochs ? [] : [.. isr.Select(member => new AlterPartitionRequest.BrokerState
        {
            BrokerId = member.BrokerId,
            BrokerEpoch = member.BrokerEpoch,
        })],
    };

    private static AlterPartitionRequest.PartitionData Describe(IsrProposal proposal, short version) =>
        Describe(proposal.Partition.TopicPartition.Partition, proposal.LeaderEpoch, proposal.PartitionEpoch, proposal.NewIsr, version);

    private void RemoveLaggards(PartitionRegistry partitions)
    {
        foreach (Partition partition in partitions.All)
        {
            partition.RemoveLaggards();
        }
    }

    private async Task SendAllAsync()
    {
        while (Take() is { Length: > 0 } proposals)
        {
            if (await TrySendAsync(proposals).ConfigureAwait(false))
            {
                await Task.Delay(RetryPause, time, _stopping.Token).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Asks the controller once; true if some proposals have to be sent again.</summary>
    private async Task<bool> TrySendAsync(IsrProposal[] proposals)
    {
        try
        {
            PeerRequest<AlterPartitionResponse> request = PeerRequest.From(
                ApiKey.AlterPartition, FirstVersion, ResponseTimeout, version => Describe(proposals, brokerId, brokerEpoch(), version));
            using PeerResult<AlterPartitionResponse> answer = await controller().SendAsync(request, _stopping.Token).ConfigureAwait(false);
            return Conclude(proposals, answer.IsAnswered ? answer.Response : null);
        }
        catch
        {
            // A leader makes no further proposal until this one is answered, so it must be retried after any exception.
            Array.ForEach(proposals, SendAgain);
            throw;
        }
    }

    private IsrProposal[] Take()
    {
        lock (_lock)
        {
            IsrProposal[] proposals = [.. _waiting.Values];
            _waiting.Clear();
            if (proposals.Length == 0)
            {
                // Under the lock, so that the next submitted proposal starts a new send loop.
                _sending = Task.CompletedTask;
            }
            return proposals;
        }
    }

    /// <summary>Passes the results to the partitions; true if some proposals must be sent again.</summary>
    private bool Conclude(IsrProposal[] proposals, AlterPartitionResponse? response)
    {
        // A returning broker joins the ISR of thousands of partitions in one request.
        Dictionary<(Uuid, int), AlterPartitionResponse.PartitionData> results = [];
        response?.Topics.ForEach(topic => topic.Partitions.ForEach(result => results.TryAdd((topic.TopicId, result.PartitionIndex), result)));
        ErrorCode error = response?.ErrorCode ?? ErrorCode.NetworkException;
        bool mustRetry = false;
        foreach (IsrProposal proposal in proposals)
        {
            IsrChangeResult answer = error == ErrorCode.None && results.TryGetValue((proposal.Partition.TopicId, proposal.Partition.TopicPartition.Partition), out var found)
                ? new IsrChangeResult(found.ErrorCode, found.LeaderEpoch, [.. found.Isr], found.PartitionEpoch)
                : IsrChangeResult.Refused(error == ErrorCode.None ? ErrorCode.UnknownServerError : error);
            if (proposal.Partition.OnIsrChangeResult(proposal, answer))
            {
                // Retries are not logged: without a controller, thousands of partitions each retry ten times a second.
                mustRetry = true;
                SendAgain(proposal);
            }
            else if (answer.ErrorCode != ErrorCode.None)
            {
                // The follower's next fetch repeats a rejected proposal.
                if (_refusals.ShouldLog($"{proposal.Partition.TopicPartition}: {answer.ErrorCode}"))
                {
                    LogRefused(proposal.Partition.TopicPartition, Format(proposal), answer.ErrorCode);
                }
            }
            else
            {
                LogChanged(proposal.Partition.TopicPartition, string.Join(',', answer.Isr), answer.PartitionEpoch);
            }
        }
        return mustRetry;
    }

    private void SendAgain(IsrProposal proposal)
    {
        lock (_lock)
        {
            _waiting.TryAdd(proposal.Partition, proposal);
        }
    }

    private static string Format(IsrProposal proposal) => string.Join(',', proposal.NewIsr.Select(member => member.BrokerId));

    [LoggerMessage(Level = LogLevel.Information, Message = "In-sync replicas of {Partition} are {Isr} since partition epoch {PartitionEpoch}")]
    private partial void LogChanged(TopicPartition partition, string isr, int partitionEpoch);

    [LoggerMessage(Level = LogLevel.Information, Message = "Changing the in-sync replicas of {Partition} to {Isr} failed: {Code}")]
    private partial void LogRefused(TopicPartition partition, string isr, ErrorCode code);
}
