using Compat.Client.Peers;
using Compat.Log;
using Compat.Log.Cleaning;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using CompactedPartition = Compat.Wire.Messages.ReportCompactionRequest.CompactedPartition;

namespace Compat.Brokers.Peers;

/// <summary>Has the other in-sync replicas flush before a compaction, so that each <see cref="FlushHold"/> can end.</summary>
internal sealed class ReplicaFlushes(int nodeId, PartitionRegistry partitions, LogCleaner cleaner, PeerClient brokers, TimeProvider time)
{
    // A replica that cannot respond must not stop compaction for good. Its operating system has usually written the records by then.
    private static TimeSpan MaxHold => TimeSpan.FromMinutes(1);

    private static TimeSpan MaxFlushWait => ReplicaCompaction.RequestTimeout / 2;

    private static TimeSpan PollInterval => TimeSpan.FromMilliseconds(5);

    /// <summary>Whether a log has flushed the records that the asking replica has.</summary>
    public static bool IsFlushed(PartitionLog log, CompactedPartition asked) => HasRecords(log, asked) && log.RecoveryPoint >= asked.FlushOffset;

    /// <summary>Asks the other in-sync replicas of every log that waits for them, and applies their responses.</summary>
    public async Task AskAsync()
    {
        List<Question> questions = [.. partitions.All.Select(FindQuestion).OfType<Question>()];
        IEnumerable<IGrouping<int, Question>> byBroker =
            from question in questions
            where !IsOverdue(question)
            from broker in question.Registration.Isr
            where broker != nodeId
            group question by broker;
        Question[][] unconfirmed = await Task.WhenAll(byBroker.Select(request => FindUnconfirmedAsync(request.Key, [.. request])));
        List<Question> confirmed = [.. questions.Except(unconfirmed.SelectMany(each => each))];
        foreach (Question question in confirmed)
        {
            question.Partition.Log.ReplicaFlushes.Confirm(question.Mark);
        }

        if (confirmed.Count > 0)
        {
            cleaner.Wake();
        }
    }

    /// <summary>Flushes what another replica asks for. A slow flush continues after this has returned.</summary>
    public async Task FlushAsync(ReportCompactionRequest request)
    {
        List<(PartitionLog Log, long End)> flushing = [];
        foreach (CompactedPartition asked in request.Partitions)
        {
            if (partitions.TryGet(asked.Topic, asked.Partition, out Partition? partition)
                && HasRecords(partition.Log, asked) && partition.Log.RecoveryPoint < asked.FlushOffset)
            {
                partition.Log.RequestFlush();
                flushing.Add((partition.Log, asked.FlushOffset));
            }
        }

        long start = time.GetTimestamp();
        while (flushing.Count > 0 && time.GetElapsedTime(start) < MaxFlushWait)
        {
            await Task.Delay(PollInterval, time);
            flushing.RemoveAll(each => each.Log.RecoveryPoint >= each.End);
        }
    }

    // The asking replica may not know yet that a new leader has lost its records, and has written others at their offsets.
    private static bool HasRecords(PartitionLog log, CompactedPartition asked) =>
        log.LogEndOffset >= asked.FlushOffset && (asked.FlushEpoch < 0 || log.EpochForOffset(asked.FlushOffset - 1) == asked.FlushEpoch);

    // Without a leader, it is unknown which replica's log will prevail.
    private static Question? FindQuestion(Partition partition) =>
        partition.Log.Config.CleanupCompact && partition.Log.ReplicaFlushes.Awaited is { } mark && partition.Registration is { Leader: >= 0 } registration
            ? new Question(partition, registration, mark)
            : null;

    private bool IsOverdue(Question question) => question.Registration.Isr.Contains(nodeId) && time.GetElapsedTime(question.Mark.Timestamp) >= MaxHold;

    private async Task<Question[]> FindUnconfirmedAsync(int broker, Question[] questions)
    {
        var request = new ReportCompactionRequest { Partitions = [.. questions.Select(question => question.ToRequest())] };
        using PeerResult<ReportCompactionResponse> answer = await brokers.ReportCompactionAsync(broker, request, ReplicaCompaction.RequestTimeout);
        if (answer.Failure == PeerFailure.UnsupportedVersion)
        {
            // Apache Kafka and earlier releases cannot be asked to flush.
            return [];
        }

        if (!answer.IsAnswered || answer.Response.ErrorCode != ErrorCode.None || answer.Response.Replicas.Count != questions.Length)
        {
            return questions;
        }

        // A later partition epoch may have in-sync replicas that this broker has not asked.
        return
        [
            .. from pair in questions.Zip(answer.Response.Replicas)
               where !pair.Second.IsFlushed || pair.Second.PartitionEpoch > pair.First.Registration.PartitionEpoch
               select pair.First,
        ];
    }

    /// <summary>A log that waits until the other replicas have flushed up to a mark.</summary>
    private sealed record Question(Partition Partition, PartitionRegistration Registration, FlushHold.Mark Mark)
    {
        public CompactedPartition ToRequest() => new()
        {
            Topic = Partition.TopicId,
            Partition = Partition.TopicPartition.Partition,
            FlushOffset = Mark.FlushEnd,
            FlushEpoch = Mark.LeaderEpoch,
        };
    }
}
