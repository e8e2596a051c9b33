using System.Collections.Concurrent;
using Compat.Coordination.Runtime;
using Compat.Log;
using Compat.Log.Damage;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Coordination.Tests.Runtime;

/// <summary>A log in memory that can refuse, fail, and commit late.</summary>
internal sealed class MemoryLog : ICoordinatorLog
{
    private readonly Lock _lock = new();
    private readonly List<byte[]> _batches = [];
    private Action? _changed;
    private int _reads;
    private long _end;
    private long _highWatermark;

    public Leadership Leadership
    {
        get => LeadershipFailure is null ? field : throw LeadershipFailure;
        set;
    }

    /// <summary>What reading <see cref="Leadership"/> throws.</summary>
    public Exception? LeadershipFailure { get; init; }

    public long StartOffset { get; set; }

    public long EpochStartOffset { get; set; }

    public long EndOffset
    {
        get
        {
            lock (_lock)
            {
                return _end;
            }
        }
    }

    public long HighWatermark
    {
        get
        {
            lock (_lock)
            {
                return _highWatermark;
            }
        }
    }

    public bool IsSure
    {
        get => NextIsSure.TryDequeue(out bool next) ? next : field;
        set;
    } = true;

    /// <summary>Values that <see cref="IsSure"/> returns once each, before its own.</summary>
    public ConcurrentQueue<bool> NextIsSure { get; } = new();

    public bool HasEnoughInSync => Refusal != ErrorCode.NotEnoughReplicas;

    public int MaxBatchBytes { get; set; } = 1 << 20;

    /// <summary>True: what is appended is committed at once, as on a single broker.</summary>
    public bool CommitsAtOnce { get; set; } = true;

    /// <summary>What the next appends are refused with.</summary>
    public ErrorCode Refusal { get; set; }

    /// <summary>What the next appends throw.</summary>
    public Exception? Failure { get; set; }

    /// <summary>What the next reads throw.</summary>
    public IOException? ReadFailure { get; set; }

    /// <summary>Runs in the middle of a read.</summary>
    public Action AfterBatchRead { get; set; } = () => { };

    /// <summary>Reads wait for it.</summary>
    public ManualResetEventSlim Readable { get; } = new(initialState: true);

    public IReadOnlyList<byte[]> Batches
    {
        get
        {
            lock (_lock)
            {
                return [.. _batches];
            }
        }
    }

    /// <summary>Why records of transactions may not be appended.</summary>
    public ErrorCode TransactionRefusal { get; set; }

    public bool IsEmpty => StartOffset == EndOffset;

    /// <summary>False while another replica may have the corrupt batches.</summary>
    public bool IsDamageFinal { get; set; } = true;

    /// <summary>False if corrupt batches stand for a torn end.</summary>
    public bool IsLossCertain { get; set; } = true;

    /// <summary>How many reads have begun.</summary>
    public int Reads => Volatile.Read(ref _reads);

    public HashSet<long> OpenTransactions { get; } = [];

    public bool HasOpenTransaction(long producerId) => OpenTransactions.Contains(producerId);

    public ErrorCode CheckTransaction(in TransactionalProducer producer) => TransactionRefusal;

    public (ErrorCode Error, long BaseOffset) Append(Memory<byte> batch)
    {
        if (Failure is not null)
        {
            throw Failure;
        }

        if (Refusal != ErrorCode.None)
        {
            return (Refusal, -1);
        }

        Assert.True(batch.Length <= MaxBatchBytes, $"A batch of {batch.Length} bytes is larger than {MaxBatchBytes}.");
        long offset;
        lock (_lock)
        {
            offset = _end;
            RecordBatchPatch.SetBaseOffset(batch.Span, offset);
            _batches.Add(batch.ToArray());
            _end = new RecordBatch(batch).NextOffset;
            if (CommitsAtOnce)
            {
                _highWatermark = _end;
            }
        }

        _changed?.Invoke();
        return (ErrorCode.None, offset);
    }

    public ErrorCode EndTransaction(in TransactionEnd end) => Append(end.ToBatch(0)).Error;

    public IEnumerable<RecordBatch> ReadBatches(Action<LostOffsets> onLost)
    {
        Interlocked.Increment(ref _reads);
        Readable.Wait(TimeSpan.FromSeconds(30));
        if (ReadFailure is not null)
        {
            throw ReadFailure;
        }

        foreach (RecordBatch batch in Batches.Select(bytes => new RecordBatch(bytes)).Where(batch => batch.LastOffset >= StartOffset))
        {
            if (!batch.IsCrcValid())
            {
                onLost(IsDamageFinal ? new LostOffsets(batch.BaseOffset, batch.NextOffset, IsLossCertain) : throw new LogDamagedException("A batch is corrupt."));
                continue;
            }

            yield return batch;
            AfterBatchRead();
        }
    }

    public void OnChanged(Action? changed) => _changed = changed;

    /// <summary>Commits everything.</summary>
    public void Commit()
    {
        lock (_lock)
        {
            _highWatermark = _end;
        }

        _changed?.Invoke();
    }

    /// <summary>Changes a byte of a batch's records.</summary>
    public void Corrupt(int batch) => _batches[batch][^1] ^= 0x55;

    /// <summary>Puts a batch of somebody else's at the end.</summary>
    public void Add(byte[] batch) => Append(batch);
}
