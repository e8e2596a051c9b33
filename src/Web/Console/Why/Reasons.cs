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

        return FindAbsence(record) ?? FindObstacle(record, states, nowMs) ?? (group is null
            ? new Reason("visible", "Every consumer can read it.")
            : FindInGroup(record, group, partition, holder, nowMs));
    }

    private static Reason? FindAbsence(RecordFacts record) => record.Presence switch
    {
        Presence.Deleted => new("deleted", $"It was deleted by retention or by DeleteRecords. The partition now starts at offset {record.StartOffset}.")
        {
            Remedy = record.Config is { CleanupDelete: true, RetentionMs: >= 0 } ? $"The topic keeps records for {Words.Duration(record.Config.RetentionMs)}." : null,
            Setting = !record.Config.CleanupDelete ? null : record.Config.RetentionBytes >= 0 ? "retention.bytes" : "retention.ms",
        },
        Presence.Compacted => new("compacted", "Compaction removed it. That happens to a record with a later one of the same key, to an old tombstone and to aborted records.") { Setting = "cleanup.policy" },
        Presence.Damaged => new("damaged", "The log cannot be read at this offset. Consumers get an error here.") { Remedy = "The broker's log names the file. Move the group's offset beyond the damage." },
        Presence.NotWritten => new("not-written", $"No record has this offset yet. The next record of the partition gets offset {record.EndOffset}.")
        {
            Remedy = "Check whether the producer has flushed, and which partition it wrote to.",
        },
        _ => null,
    };

    private static Reason? FindObstacle(RecordFacts record, RecordStates states, long nowMs)
    {
        bool Has(RecordStates state) => (states & state) != 0;
        string code = LogVisibility.NameOf(states) ?? "";
        return Has(RecordStates.Marker) ? new(code, "It is the marker that ends a transaction. It has an offset, but clients never pass it to their application.")
            : Has(RecordStates.Aborted) ? new(code, "Its transaction was aborted, so read_committed consumers skip it. Consumers with read_uncommitted get it.") { Setting = "isolation.level" }
            : Has(RecordStates.NotReplicated) ? NotReplicated(code, record)
            : Has(RecordStates.InOpenTransaction | RecordStates.BehindOpenTransaction) ? InTransaction(code, record, Has(RecordStates.InOpenTransaction), nowMs)
            : Has(RecordStates.NotDue) ? new(code, $"It is due in {Words.Duration(record.DueMs - nowMs)}, because the topic delays each record by {Words.Duration(record.Config.DeliveryDelayMs)}."
                + (record.DelayedDueMs > record.DueMs ? $" Offset {record.DelayedOffset} in front of it is due later, in {Words.Duration(record.DelayedDueMs - nowMs)}." : ""))
            {
                UntilMs = Math.Max(record.DueMs, record.DelayedDueMs),
                BehindOffset = record.DelayedDueMs > record.DueMs ? record.DelayedOffset : -1,
                Setting = "delivery.delay.ms",
            }
            : Has(RecordStates.BehindNotDue) ? new(code, $"It is due, but offset {record.DelayedOffset} in front of it is due only in {Words.Duration(record.DelayedDueMs - nowMs)}. Records keep their order.")
            {
                UntilMs = record.DelayedDueMs,
                BehindOffset = record.DelayedOffset,
                Setting = "delivery.delay.ms",
            }
            : null;
    }

    private static Reason NotReplicated(string code, RecordFacts record) => !record.HasEnoughInSync
        ? new(code, $"It is not committed, because {Wording.Count(record.InSync, "replica")} of the required {record.Config.MinInsyncReplicas} {(record.InSync == 1 ? "is" : "are")} in sync.")
        {
            Remedy = "Start the missing brokers, or lower min.insync.replicas.",
            Setting = "min.insync.replicas",
            Link = "broker",
        }
        : record.InSync > 1 ? new(code, $"It is not yet on all {record.InSync} replicas in sync. The leader drops a replica that stays behind.") { Setting = "replica.lag.time.max.ms", Link = "broker" }
        : new(code, "It is not committed before it is flushed to disk.") { Setting = "flush.messages" };

    private static Reason InTransaction(string code, RecordFacts record, bool isOwn, long nowMs)
    {
        const string Start = "Consumers with read_committed do not see it yet";
        if (record.Transaction is not { } transaction)
        {
            return new(code, $"{Start}: a transaction has ended, and its marker is not yet on all replicas in sync.");
        }

        string name = (transaction.Id is null ? $"the transaction of producer {transaction.ProducerId}" : $"transaction {Words.Clip(transaction.Id)}")
            + (transaction.Client is null ? "" : $" of {transaction.Client}");
        bool isOngoing = transaction.State is null or "Ongoing";
        string state = !isOngoing ? "is ending, and its marker is not written yet"
            : transaction.StartedMs < 0 ? "is open"
            : $"has been open for {Words.Duration(nowMs - transaction.StartedMs)}. The broker aborts it in {Words.Duration(transaction.EndsMs - nowMs)}";
        return new(code, isOwn ? $"{Start}: {name} {state}." : $"{Start}: it is behind offset {transaction.FirstOffset}, where {name} {state}.")
        {
            Remedy = !isOngoing ? null
                : transaction.IsClientGone ? "Its producer has disconnected. Abort the transaction, or start a producer with the same transactional id."
                : "Commit or abort the transaction in its producer.",
            UntilMs = isOngoing ? transaction.EndsMs : -1,
            BehindOffset = isOwn ? -1 : transaction.FirstOffset,
            Setting = "transaction.timeout.ms",
            Link = "transactions",
        };
    }
}
