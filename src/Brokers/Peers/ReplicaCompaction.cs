using Compat.Client.Peers;
using Compat.Log.Cleaning;
using Compat.Platform.Background;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;
using CompactedPartition = Compat.Wire.Messages.ReportCompactionRequest.CompactedPartition;
using CompactedReplica = Compat.Wire.Messages.ReportCompactionResponse.CompactedReplica;

namespace Compat.Brokers.Peers;

/// <summary>Exchanges the progress of compaction with the other replicas, so that each <see cref="TombstoneHold"/> can end. It also runs <see cref="ReplicaFlushes"/>.</summary>
internal sealed class ReplicaCompaction(
    int nodeId, PartitionRegistry partitions, LogCleaner cleaner, PeerDirectory peers, TimeProvider time, ILogger<ReplicaCompaction> logger)
    : IAsyncDisposable
{
    private const long Unknown = -1;

    private readonly PeerClient _brokers = new(peers);
    private readonly HeldTombstoneWarnings _warnings = new(time, logger);
    private readonly CancellationTokenSource _stopping = new();
    private int _requests;

    /// <summary>How long another replica may take to respond.</summary>
    public static TimeSpan RequestTimeout => TimeSpan.FromSeconds(5);

    // The cleaner may look for work every millisecond.
    private static TimeSpan MinInterval => TimeSpan.FromMilliseconds(100);

    private ReplicaFlushes Flushes => new(nodeId, partitions, cleaner, _brokers, time);

    /// <summary>Starts to ask the other replicas, or repeats that after the round in progress. It returns at once.</summary>
    public void StartAsking()
    {
        if (Interlocked.Increment(ref _requests) == 1)
        {
            time.StartWork("compaction of other replicas", OnFailure.Continue, AskAndPauseAsync);
        }
    }

    /// <summary>Asks the other replicas of every log that waits for them, and applies their responses.</summary>
    public async Task AskAsync()
    {
        List<Question> questions = [.. partitions.All.Select(FindQuestion).OfType<Question>()];

        // While a replica is out of sync, the others would compact in vain.
        IEnumerable<IGrouping<int, Question>> byBroker =
            from question in questions
            where question.OutOfSync.Count == 0
            from broker in question.Registration.Replicas
            where broker != nodeId
            group question by broker;
        List<IGrouping<int, Question>> requests = [.. byBroker];
        long[][] responses = await Task.WhenAll(requests.Select(request => SendAsync(request.Key, [.. request])));
        foreach ((IGrouping<int, Question> request, long[] offsets) in requests.Zip(responses))
        {
            foreach ((Question question, long offset) in request.Zip(offsets))
            {
                question.CompactedOffsets[request.Key] = offset;
            }
        }

        Confirm(questions);
        _warnings.Report([.. questions.Where(question => question.IsOverdue).Select(Describe)]);
    }

    /// <summary>Responds to another replica.</summary>
    public async Task<ReportCompactionResponse> ReportAsync(ReportCompactionRequest request)
    {
        await Flushes.FlushAsync(request);
        return new ReportCompactionResponse { Replicas = request.Partitions.ConvertAll(Report) };
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _brokers.DisposeAsync();
    }

    private static HeldLog Describe(Question question)
    {
        List<int> behind = [.. question.CompactedOffsets.Where(entry => entry.Value < question.Offset).Select(entry => entry.Key)];
        return new HeldLog(question.Partition.TopicPartition, question.Hold.ConfirmedOffset, question.OutOfSync, behind);
    }

    private async Task AskAndPauseAsync()
    {
        try
        {
            // The cleaner calls with its lock held.
            await Task.Yield();
            int served;
            do
            {
                _stopping.Token.ThrowIfCancellationRequested();
                served = Volatile.Read(ref _requests);
                await Task.WhenAll(Flushes.AskAsync(), AskAsync());
                await Task.Delay(MinInterval, time, _stopping.Token);
            }
            while (Interlocked.Add(ref _requests, -served) > 0);
        }
        catch
        {
            Volatile.Write(ref _requests, 0);
            throw;
        }
    }

    private Question? FindQuestion(Partition partition)
    {
        PartitionRegistration registration = partition.Registration;
        if (!partition.Log.Config.CleanupCompact || registration.Replicas.Length == 1 || partition.Log.Tombstones.AwaitedOffset is not { } offset)
        {
            return null;
        }

        return new Question(partition, registration, offset, partition.Log.Tombstones.IsOverdue(cleaner.Backoff));
    }

    private async Task<long[]> SendAsync(int broker, List<Question> questions)
    {
        var request = new ReportCompactionRequest { Partitions = questions.ConvertAll(question => question.ToRequest()) };
        using PeerResult<ReportCompactionResponse> answer = await _brokers.ReportCompactionAsync(broker, request, RequestTimeout);
        if (answer.Failure == PeerFailure.UnsupportedVersion)
        {
            // Apache Kafka and earlier releases cannot tell. They are in sync, so they have the tombstones at least.
            return [.. questions.Select(question => question.Offset)];
        }

        if (!answer.IsAnswered || answer.Response.ErrorCode != ErrorCode.None || answer.Response.Replicas.Count != questions.Count)
        {
            return [.. questions.Select(_ => Unknown)];
        }

        return [.. questions.Zip(answer.Response.Replicas, OffsetOf)];

        // A replica that this broker does not know yet may have copied a record before the others removed it.
        static long OffsetOf(Question question, CompactedReplica replica) =>
            replica.PartitionEpoch <= question.Registration.PartitionEpoch ? replica.CompactedOffset : Unknown;
    }

    private void Confirm(List<Question> questions)
    {
        bool hasWork = false;
        foreach (Question question in questions.Where(question => question.CompactedOffsets.Count > 0))
        {
            bool isConfirmed = question.Hold.Confirm(question.CompactedOffsets.Values.Min());
            hasWork |= isConfirmed && question.IsOverdue;
        }

        if (hasWork)
        {
            cleaner.Wake();
        }
    }

    private CompactedReplica Report(CompactedPartition asked)
    {
        if (!partitions.TryGet(asked.Topic, asked.Partition, out Partition? partition))
        {
            return new CompactedReplica { CompactedOffset = Unknown };
        }

        // The offset is read first, so that a replica that has copied an older state of this log is part of the reported epoch.
        long compacted = partition.Log.FirstDirtyOffset;
        if (asked.RequestedOffset > compacted && partition.Log.Tombstones.Request(asked.RequestedOffset))
        {
            cleaner.Wake();
        }

        return new CompactedReplica
        {
            CompactedOffset = compacted,
            IsFlushed = ReplicaFlushes.IsFlushed(partition.Log, asked),
            PartitionEpoch = partition.Registration.PartitionEpoch,
        };
    }

    /// <summary>A log that waits until the other replicas have compacted up to an offset.</summary>
    private sealed record Question(Partition Partition, PartitionRegistration Registration, long Offset, bool IsOverdue)
    {
        public TombstoneHold Hold => Partition.Log.Tombstones;

        public List<int> OutOfSync { get; } = [.. Registration.Replicas.Except(Registration.Isr)];

        /// <summary>The responses by broker.</summary>
        public Dictionary<int, long> CompactedOffsets { get; } = [];

        public CompactedPartition ToRequest() =>
            new() { Topic = Partition.TopicId, Partition = Partition.TopicPartition.Partition, RequestedOffset = IsOverdue ? Offset : 0 };
    }
}
