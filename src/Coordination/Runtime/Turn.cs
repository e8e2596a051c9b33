using Compat.Log;
using Compat.Log.Timing;
using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>
/// One decision of a shard. The turn supplies the time and new ids, and collects records, responses, timers and work. The runtime
/// appends the records. When all records that the turn saw are committed, the runtime releases the responses and starts the work.
/// </summary>
/// <param name="shard">The shard that decides.</param>
/// <param name="random">For new ids.</param>
/// <param name="leadership">The election that made this broker the partition's leader.</param>
/// <param name="retentionClock">The clock for retention; null for the wall clock.</param>
internal sealed class Turn(ICoordinatorShard shard, Random random, Leadership leadership, RetentionClock? retentionClock = null)
{
    private readonly List<Reply> _answered = [];
    private readonly List<PostCommitWork> _work = [];

    /// <summary>The records decided and not yet appended; of several turns when they are appended together.</summary>
    public TurnRecords Records { get; } = new();

    /// <summary>The shard's timers.</summary>
    public DeadlineHeap<ShardTimer> Timers { get; } = new();

    /// <summary>The replies that are decided and not yet released.</summary>
    public IReadOnlyList<Reply> Answered => _answered;

    /// <summary>The work that starts after the commit.</summary>
    public IReadOnlyList<PostCommitWork> Work => _work;

    /// <summary>The election that made this broker the partition's leader.</summary>
    public Leadership Leadership => leadership;

    /// <summary>The wall clock, in milliseconds since 1970. Use it in records, never for timeouts.</summary>
    public long NowMs { get; private set; }

    /// <summary>The clock for expiring unused state. A forward jump of the wall clock expires nothing.</summary>
    public RetentionTime RetentionNow => retentionClock?.Read() ?? new RetentionTime(NowMs);

    /// <summary>The monotonic clock, milliseconds since an arbitrary start.</summary>
    public long UptimeMs { get; private set; }

    /// <summary>The offset that the first of <see cref="Records"/> will have.</summary>
    public long FirstOffset { get; private set; }

    /// <summary>The largest record that the log takes, in bytes of key and value.</summary>
    public int MaxRecordBytes { get; private set; } = int.MaxValue;

    /// <summary>The producer in whose transaction the records are written; null outside of one.</summary>
    public TransactionalProducer? Producer { get; private set; }

    /// <summary>Begins a turn.</summary>
    /// <param name="nowMs">The wall clock, milliseconds since 1970.</param>
    /// <param name="uptimeMs">The monotonic clock, milliseconds.</param>
    /// <param name="producer">The producer in whose transaction the records are written.</param>
    public void Begin(long nowMs, long uptimeMs, TransactionalProducer? producer = null)
    {
        NowMs = nowMs;
        UptimeMs = uptimeMs;
        Producer = producer;
    }

    /// <summary>Begins a batch of turns whose records are appended together.</summary>
    /// <param name="nextOffset">The offset the next record will have.</param>
    /// <param name="maxRecordBytes">The largest record that the log takes.</param>
    public void BeginBatch(long nextOffset, int maxRecordBytes)
    {
        FirstOffset = nextOffset;
        MaxRecordBytes = maxRecordBytes;
    }

    /// <summary>Adds a record and applies it. Returns false and changes nothing if the record is too large for the log.</summary>
    /// <param name="record">The record.</param>
    /// <param name="reservedBytes">Headroom for a later, larger record that must not be rejected.</param>
    public bool TryAppend(CoordinatorRecord record, int reservedBytes = 0) => TryAppendUpTo(record, MaxRecordBytes - reservedBytes);

    /// <summary>
    /// Adds and applies a record that must not be refused, such as a tombstone or the end of a transaction. It may exceed the log's limit,
    /// because the user may have lowered that since the state was accepted.
    /// </summary>
    public void Append(CoordinatorRecord record) => TryAppendUpTo(record, int.MaxValue);

    /// <summary>Decides the response for <paramref name="reply"/>.</summary>
    public void Answer<T>(Reply<T> reply, T response)
        where T : class
    {
        reply.Decide(response);
        _answered.Add(reply);
    }

    /// <summary>Answers with the error response of the reply's request.</summary>
    public void Refuse<T>(Reply<T> reply, ErrorCode error)
        where T : class => Answer(reply, reply.Failed(error));

    /// <summary>Responds without waiting for a commit. Use it only for responses that depend on no logged state.</summary>
    public static void AnswerAtOnce<T>(Reply<T> reply, T response)
        where T : class
    {
        reply.Decide(response);
        reply.Release();
    }

    /// <summary>Schedules work outside the shard for when all records that this turn saw are committed.</summary>
    public void AfterCommit(PostCommitWork work) => _work.Add(work);

    /// <summary>Sets or moves a timer.</summary>
    /// <param name="timer">The timer.</param>
    /// <param name="delayMs">Milliseconds from this turn on.</param>
    public void Set(ShardTimer timer, long delayMs) => Timers.Set(timer, UptimeMs + delayMs);

    /// <summary>Runs an action after each interval, for as long as the shard is loaded.</summary>
    public void Repeat(long intervalMs, Action<Turn> action) => Set(new CallbackTimer(later =>
    {
        action(later);
        later.Repeat(intervalMs, action);
    }), intervalMs);

    /// <summary>When a timer fires, in milliseconds since 1970; -1 if it is not set.</summary>
    public long FiresAtMs(ShardTimer timer) => timer.IsSet ? NowMs + timer.DueAt - UptimeMs : -1;

    /// <summary>Cancels a timer.</summary>
    public void Cancel(ShardTimer timer) => Timers.Cancel(timer);

    /// <summary>A new random id in the text form of java.util.UUID, which member ids end with.</summary>
    public string NewId()
    {
        Span<byte> bytes = stackalloc byte[16];
        random.NextBytes(bytes);
        bytes[6] = (byte)((bytes[6] & 0x0f) | 0x40);
        bytes[8] = (byte)((bytes[8] & 0x3f) | 0x80);
        return new Guid(bytes, bigEndian: true).ToString();
    }

    /// <summary>Clears the records, responses and work after the host has taken them.</summary>
    public void End()
    {
        Records.Clear();
        _answered.Clear();
        _work.Clear();
    }

    private bool TryAppendUpTo(CoordinatorRecord record, int maxBytes)
    {
        if (!Records.TryAdd(record, maxBytes))
        {
            return false;
        }

        // Applied before the append, so that the decision continues from the new state. A failed append drops the shard.
        long offset = FirstOffset + Records.Count - 1;
        shard.Apply(record, Producer is { } producer ? new RecordPosition(offset, producer.ProducerId, producer.ProducerEpoch) : RecordPosition.At(offset));
        return true;
    }
}
