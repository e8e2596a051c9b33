using Compat.Client.Peers;
using Compat.Replication.Controller;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Partitions;

/// <summary>
/// Keeps the in-sync sets of the partitions that this broker leads: sends what leaders propose to the controller, many
/// partitions in one request and one request at a time, until it is answered or has become pointless; and looks at
/// intervals for followers that have fallen behind.
/// </summary>
/// <param name="brokerId">node.id of this broker.</param>
/// <param name="brokerEpoch">The epoch of its registration.</param>
/// <param name="controller">The way to the active controller, asked for when it is needed.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The logger.</param>
public sealed partial class IsrKeeper(
    int brokerId, Func<long> brokerEpoch, Func<IControllerChannel> controller, TimeProvider time, ILogger<IsrKeeper> logger) : IIsrChanges, IAsyncDisposable
{
    internal const short FirstVersion = 2;

    private const short FirstWithEpochs = 3;

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly Dictionary<Partition, IsrProposal> _waiting = [];
    private readonly CancellationTokenSource _stopping = new();
    private ITimer? _timer;
    private Task _sending = Task.CompletedTask;

    /// <summary>Begins to look for followers that have fallen behind, at half of replica.lag.time.max.ms.</summary>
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
            // A later proposal of a partition is of a later state.
            _waiting[proposal.Partition] = proposal;
            if (_sending.IsCompleted && !_stopping.IsCancellationRequested)
            {
                _sending = Task.Run(SendAllAsync);
            }
        }
    }

    /// <summary>Stops; what is under way is not waited for.</summary>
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

    /// <summary>The request for some proposals, in a version that both sides know; before version 3 members go without their epochs (KIP-903).</summary>
    internal static AlterPartitionRequest Describe(IEnumerable<IsrProposal> proposals, int brokerId, long brokerEpoch, short version)
    {
        var request = new AlterPartitionRequest { BrokerId = brokerId, BrokerEpoch = brokerEpoch };
        foreach (IGrouping<Uuid, IsrProposal> topic in proposals.GroupBy(proposal => proposal.Partition.TopicId))
        {
            request.Topics.Add(new() { TopicId = topic.Key, Partitions = [.. topic.Select(proposal => Describe(proposal, version))] });
        }
        return request;
    }

    /// <summary>What an answer says of a proposal.</summary>
    internal static IsrAnswer AnswerTo(IsrProposal proposal, AlterPartitionResponse response)
    {
        if (response.ErrorCode != ErrorCode.None)
        {
            return IsrAnswer.Refused(response.ErrorCode);
        }
        AlterPartitionResponse.PartitionData? found = response.Topics
            .Find(topic => topic.TopicId == proposal.Partition.TopicId)?.Partitions
            .Find(partition => partition.PartitionIndex == proposal.Partition.TopicPartition.Partition);
        return found is null
            ? IsrAnswer.Refused(ErrorCode.UnknownServerError)
            : new IsrAnswer(found.ErrorCode, found.LeaderEpoch, [.. found.Isr], found.PartitionEpoch);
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
        try
        {
            while (Take() is { Length: > 0 } proposals)
            {
                if (await TrySendAsync(proposals).ConfigureAwait(false))
                {
                    await Task.Delay(RetryPause, time, _stopping.Token).ConfigureAwait(false);
                }
            }
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The controller will notice by other means.
        }
    }

    /// <summary>Asks the controller once; true if some proposals have to be sent again.</summary>
    private async Task<bool> TrySendAsync(IsrProposal[] proposals)
    {
        try
        {
            PeerRequest<AlterPartitionResponse> request = PeerRequest.From(
                ApiKey.AlterPartition, FirstVersion, AnswerTimeout, version => Describe(proposals, brokerId, brokerEpoch(), version));
            using PeerAnswer<AlterPartitionResponse> answer = await controller().SendAsync(request, _stopping.Token).ConfigureAwait(false);
            return Conclude(proposals, answer.IsAnswered ? answer.Response : null);
        }
        catch (Exception e) when (e is not OperationCanceledException || !_stopping.IsCancellationRequested)
        {
            // A leader makes no further proposal until it has its answer, so it must get one after any exception.
            LogFailed(e);
            Array.ForEach(proposals, SendAgain);
            return true;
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
                // In the lock: a proposal that is submitted from now on starts the next request.
                _sending = Task.CompletedTask;
            }
            return proposals;
        }
    }

    /// <summary>Tells the partitions; true if some proposals have to be sent again.</summary>
    private bool Conclude(IsrProposal[] proposals, AlterPartitionResponse? response)
    {
        bool isAgain = false;
        foreach (IsrProposal proposal in proposals)
        {
            IsrAnswer answer = response is null ? IsrAnswer.Refused(ErrorCode.NetworkException) : AnswerTo(proposal, response);
            if (proposal.Partition.OnIsrAnswer(proposal, answer))
            {
                // Said when it ends: without a controller each of thousands of partitions asks ten times a second.
                isAgain = true;
                SendAgain(proposal);
            }
            else if (answer.ErrorCode != ErrorCode.None)
            {
                LogRefused(proposal.Partition.TopicPartition, Format(proposal), answer.ErrorCode);
            }
            else
            {
                LogChanged(proposal.Partition.TopicPartition, string.Join(',', answer.Isr), answer.PartitionEpoch);
            }
        }
        return isAgain;
    }

    private void SendAgain(IsrProposal proposal)
    {
        lock (_lock)
        {
            _waiting.TryAdd(proposal.Partition, proposal);
        }
    }

    private static string Format(IsrProposal proposal) => string.Join(',', proposal.NewIsr.Select(member => member.BrokerId));

    [LoggerMessage(Level = LogLevel.Error, Message = "Asking the controller to change in-sync replicas failed; retrying")]
    private partial void LogFailed(Exception exception);

    [LoggerMessage(Level = LogLevel.Information, Message = "In-sync replicas of {Partition} are {Isr} since partition epoch {PartitionEpoch}")]
    private partial void LogChanged(TopicPartition partition, string isr, int partitionEpoch);

    [LoggerMessage(Level = LogLevel.Information, Message = "Changing the in-sync replicas of {Partition} to {Isr} failed: {Code}")]
    private partial void LogRefused(TopicPartition partition, string isr, ErrorCode code);
}
