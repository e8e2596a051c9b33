using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Classic;
using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Patterns;
using Compat.Coordination.Runtime;
using Compat.Coordination.Tests.Shares;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Tests.Groups;

/// <summary>A shard in the test's hands: turns, time and log, without threads. What is decided is kept as bytes, and a restart reads them.</summary>
internal sealed class ShardDriver
{
    private readonly int _seed;
    private readonly TimerTurn _timers = new();
    private int _restarts;

    public ShardDriver(GroupCoordinatorConfig? config = null, int seed = 1)
    {
        Config = config ?? new GroupCoordinatorConfig();
        _seed = seed;
        Shard = new GroupShard(Scenario.AssigningAtOnce(Config), new GroupEnvironment(Metrics, Metadata.Loader, ShareStates, Logger));
        Turn = new Turn(Shard, new Random(seed), default);
        Run(turn => Shard.ResumeAfterLoad(turn));
    }

    public GroupCoordinatorConfig Config { get; set; }

    public GroupCoordinatorMetrics Metrics { get; } = new();

    public ListLogger Logger { get; } = new(LogLevel.Trace);

    public TestShareStates ShareStates { get; } = new();

    public TestMetadata Metadata { get; } = new();

    /// <summary>Replaces the search for the topics of patterns at the next restart.</summary>
    public TopicPatterns? Patterns { get; set; }

    public GroupShard Shard { get; private set; }

    public Turn Turn { get; private set; }

    /// <summary>The wall clock; it moves with the monotonic one unless a test moves it.</summary>
    public long NowMs { get; set; } = 1_700_000_000_000;

    public long UptimeMs { get; private set; }

    public int MaxRecordBytes { get; set; } = 1 << 20;

    public List<(byte[] Key, byte[]? Value)> Log { get; } = [];

    /// <summary>What the last turn decided.</summary>
    public IReadOnlyList<CoordinatorRecord> Records { get; private set; } = [];

    /// <summary>The work outside the shard that turns have called for. It is done when the test does it.</summary>
    public List<PostCommitWork> Work { get; } = [];

    public ClassicGroup Group(string groupId = "g") => (ClassicGroup)Shard.Groups[groupId];

    public TReply Decide<TRequest, TReply>(Decision<GroupShard, TRequest, TReply> decision, TRequest request)
        where TReply : class
    {
        TReply? reply = null;
        Run(turn => reply = decision.Decide(Shard, request, turn));
        return reply!;
    }

    public Reply<TReply> Ask<TRequest, TReply>(WaitingDecision<GroupShard, TRequest, TReply> decision, TRequest request)
        where TReply : class
    {
        var asked = new QueuedWaitingDecision<GroupShard, TRequest, TReply>(decision, request);
        Run(turn => asked.Decide(Shard, turn));
        return asked;
    }

    /// <summary>Has the shard take over that work is done.</summary>
    public void Finish(PostCommitWork work) => Run(work.Finish);

    /// <summary>Lets time pass; every timer rings at its own time, in a turn of its own.</summary>
    public void Advance(long milliseconds)
    {
        long end = UptimeMs + milliseconds;
        var records = new List<CoordinatorRecord>();
        while (Turn.Timers.NextDueAt <= end)
        {
            MoveTo(Math.Max(UptimeMs, Turn.Timers.NextDueAt));
            Run(turn => _timers.Decide(Shard, turn));
            records.AddRange(Records);
        }

        MoveTo(end);
        Records = records;
    }

    /// <summary>Another broker takes over: all it has is the log.</summary>
    public void Restart(GroupCoordinatorConfig? config = null)
    {
        Config = config ?? Config;
        Shard = Reload();
        Turn = new Turn(Shard, new Random(_seed + (++_restarts * 1000)), default);
        Run(turn => Shard.ResumeAfterLoad(turn));
    }

    /// <summary>A shard that knows what the log says, and nothing else.</summary>
    /// <param name="compacted">The offsets that compaction has cleaned. A follower may have copied the earlier ones before that.</param>
    public GroupShard Reload(Range compacted = default)
    {
        var environment = new GroupEnvironment(Metrics, Metadata.Loader, ShareStates, Logger);
        var shard = new GroupShard(Scenario.AssigningAtOnce(Config), Patterns is null ? environment : environment with { Patterns = Patterns });
        foreach (int offset in Enumerable.Range(0, Log.Count).Except(DroppedIn(compacted)))
        {
            (byte[] key, byte[]? value) = Log[offset];
            ReadOnlyMemory<byte>? memory = value is null ? default(ReadOnlyMemory<byte>?) : new ReadOnlyMemory<byte>(value);
            if (shard.Read(key, memory) is { } record)
            {
                shard.Apply(record, RecordPosition.At(offset));
            }
        }

        return shard;
    }

    /// <summary>Puts a record of somebody else's into the log, for the next restart.</summary>
    public void Write(CoordinatorRecord record)
    {
        var records = new TurnRecords();
        Assert.True(records.TryAdd(record, int.MaxValue));
        Log.Add((records.Key(0).ToArray(), records.Value(0)?.ToArray()));
    }

    public OffsetCommitValue? CommittedInLog(string groupId, string topic, int partition)
    {
        OffsetCommitValue? last = null;
        foreach ((byte[] key, byte[]? value) in Log)
        {
            ReadOnlyMemory<byte>? memory = value is null ? default(ReadOnlyMemory<byte>?) : new ReadOnlyMemory<byte>(value);
            if (GroupRecords.Read(key, memory) is OffsetCommitRecord commit &&
                (commit.Key.Group, commit.Key.Topic, commit.Key.Partition) == (groupId, topic, partition))
            {
                last = commit.Value;
            }
        }

        return last;
    }

    // A tombstone expires only after all earlier records of its key are gone.
    private IEnumerable<int> DroppedIn(Range compacted)
    {
        (int first, int count) = compacted.GetOffsetAndLength(Log.Count);
        return Enumerable.Range(first, count)
            .GroupBy(offset => Convert.ToHexString(Log[offset].Key))
            .SelectMany(ofKey => first == 0 && Log[ofKey.Last()].Value is null ? ofKey : ofKey.SkipLast(1));
    }

    private void MoveTo(long uptimeMs)
    {
        NowMs += uptimeMs - UptimeMs;
        UptimeMs = uptimeMs;
    }

    private void Run(Action<Turn> decide)
    {
        Turn.BeginBatch(Log.Count, MaxRecordBytes);
        Turn.Begin(NowMs, UptimeMs);
        decide(Turn);
        Records = [.. Turn.Records.Decided];
        for (int index = 0; index < Turn.Records.Count; index++)
        {
            Log.Add((Turn.Records.Key(index).ToArray(), Turn.Records.Value(index)?.ToArray()));
        }

        Work.AddRange(Turn.Work);
        Turn.End();
    }
}
