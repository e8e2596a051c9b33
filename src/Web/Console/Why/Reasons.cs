using Compat.Brokers.Clients;
using Compat.Log;
using Compat.Web.Console.Api;
using Compat.Web.Console.Groups;

namespace Compat.Web.Console.Why;

/// <summary>The pure function from a record, a group and the time to the first reason that holds. This part has the reasons that lie in the log.</summary>
internal static partial class Reasons
{
    private const RecordStates OfTransactions = RecordStates.Aborted | RecordStates.InOpenTransaction | RecordStates.BehindOpenTransaction;

    /// <summary>Without a group, the answer is for a read_committed consumer that has reached the offset.</summary>
    public static Reason Find(RecordFacts record, GroupFacts? group, long nowMs)
    {
        GroupPartition? partition = group?.Detail?.Find(record.Topic, record.Partition);
        Member? holder = partition?.Holder;
        RecordStates states = record.States;
        if ((group?.Share?.IsReadCommitted ?? holder?.Activity?.IsReadCommitted) == false)
        {
            states &= ~OfTransactions;
        }

        // What only delays a record cannot be the reason for a group that is beyond it.
        if (partition?.Offset > record.Offset)
        {
            states &= RecordStates.Marker | RecordStates.Aborted;
        }

        if ((FindAbsence(record) ?? FindObstacle(record, states, nowMs)) is { } inLog)
        {
            return inLog;
        }

        return group is null ? new Reason("visible", "Every consumer can read it.") : FindInGroup(record, group, partition, holder, nowMs);
    }

    private static Reason? FindAbsence(RecordFacts record) => record.Presence switch
    {
        Presence.Deleted => Deleted(record),
        Presence.Compacted => new(
            "compacted",
            "Compaction removed it. That happens to a record with a later one of the same key, "
            + "to an old tombstone and to aborted records.")
        {
            Setting = "cleanup.policy",
        },
        Presence.Damaged => new("damaged", "The log cannot be read at this offset. Consumers get an error here.")
        {
            Remedy = "The broker's log names the file. Move the group's offset beyond the damage.",
        },
        Presence.NotWritten => new(
            "not-written", $"No record has this offset yet. The next record of the partition gets offset {record.EndOffset}.")
        {
            Remedy = "Check whether the producer has flushed, and which partition it wrote to.",
        },
        _ => null,
    };

    private static Reason Deleted(RecordFacts record)
    {
        string message = $"It was deleted by retention or by DeleteRecords. The partition now starts at offset {record.StartOffset}.";
        if (record.HidesSettings || !record.Config.CleanupDelete)
        {
            return new("deleted", message);
        }

        return new("deleted", message)
        {
            Remedy = record.Config.RetentionMs >= 0 ? $"The topic keeps records for {Words.Duration(record.Config.RetentionMs)}." : null,
            Setting = record.Config.RetentionBytes >= 0 ? "retention.bytes" : "retention.ms",
        };
    }

    private static Reason? FindObstacle(RecordFacts record, RecordStates states, long nowMs)
    {
        string code = LogVisibility.NameOf(states) ?? "";
        if (states.HasFlag(RecordStates.Marker))
        {
            return new(
                code, "It is the marker that ends a transaction. It has an offset, but clients never pass it to their application.");
        }

        if (states.HasFlag(RecordStates.Aborted))
        {
            return new(code, "Its transaction was aborted, so read_committed consumers skip it. Consumers with read_uncommitted get it.")
            {
                Setting = "isolation.level",
            };
        }

        if (states.HasFlag(RecordStates.NotReplicated))
        {
            return NotReplicated(code, record);
        }

        bool isInTransaction = states.HasFlag(RecordStates.InOpenTransaction);
        if (isInTransaction || states.HasFlag(RecordStates.BehindOpenTransaction))
        {
            return InTransaction(code, record, isInTransaction, nowMs);
        }

        if (states.HasFlag(RecordStates.NotDue))
        {
            return NotDue(code, record, nowMs);
        }

        return states.HasFlag(RecordStates.BehindNotDue) ? BehindNotDue(code, record, nowMs) : null;
    }

    private static Reason NotDue(string code, RecordFacts record, long nowMs)
    {
        string delay = record.HidesSettings ? "" : $" by {Words.Duration(record.Config.DeliveryDelayMs)}";
        string message = $"It is due in {Words.Duration(record.DueMs - nowMs)}, because the topic delays each record{delay}.";
        bool isBehindLater = record.DelayedDueMs > record.DueMs;
        if (isBehindLater)
        {
            message += $" Offset {record.DelayedOffset} in front of it is due later, in {Words.Duration(record.DelayedDueMs - nowMs)}.";
        }

        return new(code, message)
        {
            UntilMs = Math.Max(record.DueMs, record.DelayedDueMs),
            BehindOffset = isBehindLater ? record.DelayedOffset : -1,
            Setting = "delivery.delay.ms",
        };
    }

    private static Reason BehindNotDue(string code, RecordFacts record, long nowMs)
    {
        string left = Words.Duration(record.DelayedDueMs - nowMs);
        return new(code, $"It is due, but offset {record.DelayedOffset} in front of it is due only in {left}. Records keep their order.")
        {
            UntilMs = record.DelayedDueMs,
            BehindOffset = record.DelayedOffset,
            Setting = "delivery.delay.ms",
        };
    }

    private static Reason NotReplicated(string code, RecordFacts record)
    {
        if (!record.HasEnoughInSync)
        {
            string count = Wording.Count(record.InSync, "replica");
            string replicas = record.HidesSettings ? $"only {count}" : $"{count} of the required {record.Config.MinInsyncReplicas}";
            string verb = record.InSync == 1 ? "is" : "are";
            return new(code, $"It is not committed, because {replicas} {verb} in sync.")
            {
                Remedy = "Start the missing brokers, or lower min.insync.replicas.",
                Setting = "min.insync.replicas",
                Link = "broker",
            };
        }

        if (record.InSync > 1)
        {
            return new(code, $"It is not yet on all {record.InSync} replicas in sync. The leader drops a replica that stays behind.")
            {
                Setting = "replica.lag.time.max.ms",
                Link = "broker",
            };
        }

        return new(code, "It is not committed before it is flushed to disk.") { Setting = "flush.messages" };
    }

    private static Reason InTransaction(string code, RecordFacts record, bool isOwn, long nowMs)
    {
        const string Start = "Consumers with read_committed do not see it yet";
        if (record.Transaction is not { } transaction)
        {
            return new(code, $"{Start}: a transaction has ended, and its marker is not yet on all replicas in sync.");
        }

        string place = isOwn ? "" : $"it is behind offset {transaction.FirstOffset}, where ";
        string remedy = transaction.IsClientGone
            ? "Its producer has disconnected. Abort the transaction, or start a producer with the same transactional id."
            : "Commit or abort the transaction in its producer.";
        return new(code, $"{Start}: {place}{NameOf(transaction)} {DescribeState(transaction, nowMs)}.")
        {
            Remedy = transaction.IsOngoing ? remedy : null,
            UntilMs = transaction.IsOngoing ? transaction.EndsMs : -1,
            BehindOffset = isOwn ? -1 : transaction.FirstOffset,
            Setting = "transaction.timeout.ms",
            Link = "transactions",
        };
    }

    private static string NameOf(TransactionFacts transaction)
    {
        string name = transaction.Id is { } id ? $"transaction {Words.Clip(id)}" : $"the transaction of producer {transaction.ProducerId}";
        return transaction.Client is null ? name : $"{name} of {transaction.Client}";
    }

    private static string DescribeState(TransactionFacts transaction, long nowMs)
    {
        if (!transaction.IsOngoing)
        {
            return "is ending, and its marker is not written yet";
        }

        if (transaction.StartedMs < 0)
        {
            return "is open";
        }

        string age = Words.Duration(nowMs - transaction.StartedMs);
        return $"has been open for {age}. The broker aborts it in {Words.Duration(transaction.EndsMs - nowMs)}";
    }
}
