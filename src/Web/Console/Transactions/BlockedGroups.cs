using Compat.Web.Console.Api;
using Compat.Web.Console.Groups;
using Compat.Web.Console.Problems;
using Compat.Wire;

namespace Compat.Web.Console.Transactions;

/// <summary>Finds the open transactions that a group waits for.</summary>
internal sealed class BlockedGroups(TransactionParties parties)
{
    /// <summary>Committed readers always wait a moment for the current transaction.</summary>
    private const int MinAgeMs = 5000;

    private const int MaxTransactions = 100;

    public async Task<TransactionBlock> FindAsync(ConsoleCall call, GroupFindings findings)
    {
        GroupEvidence evidence = findings.Evidence;
        List<GroupPartition> waiting =
            evidence.Group.Partitions.FindAll(each => ReadsCommitted(call, evidence, each) && Waits(evidence, each));
        if (waiting.Count == 0)
        {
            return new TransactionBlock([], Problem: null);
        }

        // The log shows a transaction even to a caller who may not describe it.
        HashSet<TopicPartition> blocked = [.. waiting.Where(each => IsQuietAtHiddenRecord(evidence, each)).Select(each => each.Id)];
        HashSet<TopicPartition> candidates = [.. waiting.Select(each => each.Id)];
        Problem? problem = null;
        foreach (OpenTransaction transaction in await new TransactionReader(call, parties).ListAsync(MaxTransactions, MinAgeMs))
        {
            List<HeldPartition> held = transaction.Partitions.FindAll(each => each.Hidden > 0 && candidates.Contains(each.Partition));
            if (held.Count > 0)
            {
                blocked.UnionWith(held.Select(each => each.Partition));
                problem ??= Describe(findings, transaction, held);
            }
        }

        return new TransactionBlock(blocked, problem);
    }

    private static bool ReadsCommitted(ConsoleCall call, GroupEvidence evidence, GroupPartition partition)
    {
        if (partition.Holder is not { IsLost: false } holder)
        {
            return false;
        }

        return evidence.Group.IsShare
            ? call.Host.View.ConfigOfGroup(evidence.Group.Id).Share.IsReadCommitted
            : holder.Activity?.IsReadCommitted != false;
    }

    /// <summary>Whether the holder gets nothing although there are further records. Its commit may be older than its fetch.</summary>
    private static bool Waits(GroupEvidence evidence, GroupPartition partition)
    {
        Member holder = partition.Holder!;
        bool isBeforeEnd = Stall.PositionOf(holder, partition.Id)?.Offset < evidence.Backlogs.Of(partition.Id)?.End;
        return evidence.Backlogs.After(partition.Stored) is { Records: > 0, Next: < 0 }
            || (isBeforeEnd && holder.Activity is { WaitsForRecords: true });
    }

    /// <summary>An estimate may also lack the next record because the count did not find it.</summary>
    private static bool IsQuietAtHiddenRecord(GroupEvidence evidence, GroupPartition partition) =>
        evidence.Backlogs.After(partition.Stored) is { Records: > 0, Next: < 0, IsEstimate: false }
        && partition.Holder!.Activity is { WaitsForRecords: true };

    private static Problem Describe(GroupFindings findings, OpenTransaction transaction, List<HeldPartition> held)
    {
        string name = ConsoleException.Quote(transaction.Id);
        string message = $"it waits for transaction {name}, which has been open for {Words.Duration(transaction.AgeMs)} "
            + $"and hides {HeldPartition.DescribeHidden(held)}.";
        Problem problem = findings.Create("open-transaction", message, transaction.Remedy, new LinkedName(name, "transactions"));
        return problem with { Action = new ProblemAction("Show the transaction", "transactions") };
    }
}
