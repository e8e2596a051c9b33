using Compat.Log.Timing;
using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>
/// One decision of a shard: it brings the time and new ids in, and takes records, answers, timers and work out. The runtime
/// appends the records. When the log has committed all that the turn saw, it gives the answers out and starts the work.
/// </summary>
/// <param name="shard">The shard that decides.</param>
/// <param name="random">For new ids.</param>
/// <param name="leadership">The election that made this broker the partition's leader.</param>
/// <param name="retentionNowMs">Says what time it is for what expires; null for the wall clock.</param>
internal sealed class Turn(ICoordinatorShard shard, Random random, Leadership leadership, Func<long>? retentionNowMs = null)
{
    private readonly List<Reply> _answered = [];
    private readonly List<PostCommitWork> _work = [];

    /// <summary>The records decided and not yet appended; of several turns when they are appended together.</summary>
    public TurnRecords Records { get; } = new();

    /// <summary>The shard's timers.</summary>
    public DeadlineHeap<ShardTimer> Timers { get; } = new();

    /// <summary>The replies that were answered and not yet given out.</summary>
    public IReadOnlyList<Reply> Answered => _answered;

    /// <summary>The work that turns have left for after their commit.</summary>
    public IReadOnlyList<PostCommitWork> Work => _work;

    /// <summary>The election that made this broker the partition's leader.</summary>
    public Leadership Leadership => leadership;

    /// <summary>The wall clock, milliseconds since 1970: for what is written into records, never for timeouts.</summary>
    public long NowMs { get; private set; }

    /// <summary>The time for what is deleted when nobody has used it for long, milliseconds since 1970: a wall clock that jumps ahead deletes nothing.</summary>
    public long RetentionNowMs => retentionNowMs?.Invoke() ?? NowMs;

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

    /// <summary>Decides a record and applies it; false, and nothing is changed, when it is larger than the log takes.</summary>
    /// <param name="record">The record.</param>
    /// <param name="reservedBytes">By how much a later record may be larger that must not be refused.</param>
    public bool TryAppend(CoordinatorRecord record, int reservedBytes = 0)
    {
        if (!Records.TryAdd(record, MaxRecordBytes - reservedBytes))
        {
            return false;
        }

        // Applied before it is appended: a decision goes on from the state it made, and an append that fails drops the shard.
        long offset = FirstOffset + Records.Count - 1;
        shard.Apply(record, Producer is { } producer ? new RecordPosition(offset, producer.ProducerId, producer.ProducerEpoch) : RecordPosition.At(offset));
        return true;
    }

    /// <summary>Decides a record that is too small to be refused.</summary>
    public void Append(CoordinatorRecord record)
    {
        if (!TryAppend(record))
        {
            throw new InvalidOperationException($"A {record.GetType().Name} is larger than the log's {MaxRecordBytes} bytes.");
        }
    }

    /// <summary>Decides the answer to <paramref name="reply"/>.</summary>
    public void Answer<T>(Reply<T> reply, T response)
        where T : class
    {
        reply.Decide(response);
        _answered.Add(reply);
    }

    /// <summary>Answers with the error response of the reply's request.</summary>
    public void Refuse<T>(Reply<T> reply, ErrorCode error)
        where T : class => Answer(reply, reply.Failed(error));

    /// <summary>Answers before anything is committed: for what depends on nothing that is logged.</summary>
    public static void AnswerAtOnce<T>(Reply<T> reply, T response)
        where T : class
    {
        reply.Decide(response);
        reply.Release();
    }

    /// <summary>Leaves work outside the shard for when everything that this turn saw is committed.</summary>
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

    /// <summary>When a timer rings, milliseconds since 1970; -1 if it is not set.</summary>
    public long RingsAtMs(ShardTimer timer) => timer.IsSet ? NowMs + timer.DueAt - UptimeMs : -1;

    /// <summary>Takes a timer away.</summary>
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

    /// <summary>Forgets records, answers and work, once they are on their way.</summary>
    public void End()
    {
        Records.Clear();
        _answered.Clear();
        _work.Clear();
    }
}
