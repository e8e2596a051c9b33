namespace Compat.Tools.Producing;

/// <summary>A group's position in one partition under load.</summary>
/// <param name="index">The partition.</param>
/// <param name="end">Its end before the load.</param>
/// <param name="committed">The group's offset before the load.</param>
internal sealed class PartitionProgress(int index, long end, long? committed)
{
    public int Index => index;

    public long FirstOffset { get; } = end;

    public bool HadCommit { get; } = committed is not null;

    /// <summary>The committed offset, or <see cref="FirstOffset"/> until there is one.</summary>
    public long Position { get; set; } = committed ?? end;

    /// <summary>The last acknowledged offset plus one.</summary>
    public long Target { get; set; } = end;

    public bool HasLoad => Target > FirstOffset;

    public long Lag => HasLoad ? Math.Max(0, Target - Position) : 0;

    public long LargestLag { get; set; }

    public long InitialLag { get; } = (end - committed) ?? 0;

    /// <summary>The older records that the log had at the first poll.</summary>
    public long? OlderRecords { get; set; }

    /// <summary>Null until the first commit under load.</summary>
    public long? LagAtCommit { get; set; }

    /// <summary>The lag without the records that may only wait for the next commit.</summary>
    public long SettledLag => LagAtCommit ?? Math.Min(InitialLag, Lag);

    public double? CommittedAt { get; set; }

    /// <summary>The last poll with a commit or without lag.</summary>
    public double WaitingSince { get; set; }

    /// <summary>The last poll with lag.</summary>
    public double BehindAt { get; set; }

    /// <summary>Whether records of the load were deleted before the group committed them.</summary>
    public bool WasOvertaken { get; set; }
}

/// <summary>What one poll saw of a partition. The committed offset is null if there is none.</summary>
internal sealed record PartitionPoll(int Index, long Target, long? Committed, long LogStart = 0);

/// <summary>Follows a group through the polls of a load. It has no clock: times are seconds since the start of the load.</summary>
internal sealed class GroupProgress(List<PartitionProgress> partitions)
{
    private long _committed;
    private bool _startedInOlderRecords;

    /// <summary>All partitions of the topic, by index.</summary>
    public List<PartitionProgress> Partitions { get; } = partitions;

    public CommitSeries Commits { get; } = new();

    public long InitialLag { get; } = partitions.Sum(partition => partition.InitialLag);

    /// <summary>An upper bound of the initial lag in the loaded partitions. A group without commits may have begun at their start.</summary>
    public long Backlog => Partitions
        .Where(partition => partition.HasLoad)
        .Sum(partition => _startedInOlderRecords && !partition.HadCommit ? partition.OlderRecords ?? 0 : partition.InitialLag);

    public long Lag => Partitions.Sum(partition => partition.Lag);

    public long LargestLag { get; private set; }

    /// <summary>It includes the records of other producers between those of the load.</summary>
    public long AddedOffsets => Partitions.Sum(partition => partition.Target - partition.FirstOffset);

    /// <summary>The time from the end of the load until all was committed; null until then.</summary>
    public double? CatchUpSeconds { get; private set; }

    /// <summary>The partition with the most lag, or else the last to catch up.</summary>
    public PartitionProgress? Slowest => Partitions
        .Where(partition => partition.HasLoad)
        .OrderBy(partition => partition.Lag)
        .ThenBy(partition => partition.BehindAt)
        .ThenBy(partition => partition.LargestLag)
        .LastOrDefault();

    /// <summary>Takes a poll. <paramref name="endedAt"/> is null while the targets can still rise.</summary>
    public void Observe(double now, IEnumerable<PartitionPoll> polls, double? endedAt)
    {
        bool hasCommit = false;
        double commitInterval = double.PositiveInfinity;
        foreach (PartitionPoll poll in polls)
        {
            PartitionProgress partition = Find(poll.Index);
            if (poll.Committed is { } offset && offset != partition.Position)
            {
                hasCommit = true;
                commitInterval = Math.Min(commitInterval, (now - partition.CommittedAt) ?? double.PositiveInfinity);
                TakeCommit(partition, offset, now);
            }

            TakeTarget(partition, poll, now);
        }

        LargestLag = Math.Max(LargestLag, Lag);
        if (hasCommit)
        {
            // Members commit at different times, so a partition's present lag counts only if its commit is overdue.
            double overdueBefore = now - CommitSeries.OverdueAfter(commitInterval);
            long lag = Partitions.Sum(partition => partition.WaitingSince < overdueBefore ? partition.Lag : partition.SettledLag);
            Commits.Add(new CommitSample(now, AddedOffsets, _committed, lag, IsSending: endedAt is null));
        }

        if (Lag == 0)
        {
            CatchUpSeconds ??= now - endedAt;
        }
    }

    private static void TakeTarget(PartitionProgress partition, PartitionPoll poll, double now)
    {
        partition.Target = poll.Target;
        partition.OlderRecords ??= Math.Max(0, partition.FirstOffset - poll.LogStart);
        if (partition.Lag == 0)
        {
            partition.WaitingSince = now;
            return;
        }

        partition.BehindAt = now;
        partition.LargestLag = Math.Max(partition.LargestLag, partition.Lag);
        partition.WasOvertaken |= poll.LogStart > Math.Max(partition.Position, partition.FirstOffset);
    }

    /// <summary>The target is still that of the previous poll, because newer records may have come after the commit.</summary>
    private void TakeCommit(PartitionProgress partition, long offset, double now)
    {
        _startedInOlderRecords |= !partition.HadCommit && offset < partition.FirstOffset;
        _committed += Math.Max(0, offset - partition.Position);
        partition.Position = offset;
        partition.LagAtCommit = partition.Lag;
        partition.CommittedAt = now;
        partition.WaitingSince = now;
    }

    /// <summary>The topic may get partitions during the load.</summary>
    private PartitionProgress Find(int index)
    {
        while (Partitions.Count <= index)
        {
            Partitions.Add(new PartitionProgress(Partitions.Count, end: 0, committed: null));
        }

        return Partitions[index];
    }
}
