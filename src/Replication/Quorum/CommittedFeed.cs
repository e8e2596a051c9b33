using Compat.Replication.Metadata;
using Compat.Wire.Records;

namespace Compat.Replication.Quorum;

/// <summary>
/// Delivers snapshots, committed batches and leader changes to the listener, in the order of the log, on one logical thread beside the
/// quorum. Batches that this node appended are kept until they are delivered, so that a leader need not read its own log.
/// </summary>
internal sealed class CommittedFeed
{
    private const long Idle = long.MinValue;

    private readonly Lock _gate = new();
    private readonly Lock _delivery = new();
    private readonly MetadataLog _log;
    private readonly TimeProvider _time;
    private readonly Queue<CommittedBatch> _own = new();
    private readonly List<(LeaderAndEpoch Leader, long EpochStartOffset)> _leaders = [];
    private readonly SerialWorker _worker;
    private IMetadataQuorumListener? _listener;
    private long _highWatermark;
    private long _expected = long.MaxValue;
    private long _nextOffset = -1;
    private long _busySince = Idle;
    private bool _hasOnlySnapshot;
    private Exception? _fatal;
    private bool _isOver;

    public CommittedFeed(MetadataLog log, TimeProvider time)
    {
        _log = log;
        _time = time;
        _worker = new SerialWorker("metadata delivery", time, Deliver);
    }

    /// <summary>Called with an exception that the listener has thrown.</summary>
    public required Action<Exception> Failed { get; init; }

    /// <summary>Whether the listener is still handling its last call.</summary>
    public bool IsBusy => Volatile.Read(ref _busySince) != Idle;

    /// <summary>How long the listener has been handling its current call; zero if it is idle.</summary>
    public TimeSpan BusyFor => Volatile.Read(ref _busySince) is var since and not Idle ? _time.GetElapsedTime(since) : TimeSpan.Zero;

    /// <summary>Whether this node leads and the listener has not been notified yet.</summary>
    public bool HasUndeliveredLeadership
    {
        get
        {
            lock (_gate)
            {
                return _leaders.Exists(next => next.EpochStartOffset >= 0);
            }
        }
    }

    /// <summary>Delivers everything that is already known, and later events as they occur.</summary>
    public void Start(IMetadataQuorumListener listener)
    {
        lock (_delivery)
        {
            _listener = listener;
            Deliver();
        }
    }

    /// <summary>Notes a batch that this node appends as the leader.</summary>
    public void AddOwn(CommittedBatch batch)
    {
        lock (_gate)
        {
            _own.Enqueue(batch);
        }
    }

    /// <summary>Drops this node's own batches, because another leader may replace them.</summary>
    public void ForgetOwn()
    {
        lock (_gate)
        {
            _own.Clear();
        }
    }

    /// <param name="leader">The new leader and epoch.</param>
    /// <param name="epochStartOffset">If this node leads, the offset that must be delivered before the leader change.</param>
    public void AddLeader(LeaderAndEpoch leader, long epochStartOffset)
    {
        lock (_gate)
        {
            // A leadership of this node that ended before it was delivered is dropped.
            _leaders.RemoveAll(waiting => waiting.EpochStartOffset >= 0);
            _leaders.Add((leader, epochStartOffset));
        }
        _worker.Signal();
    }

    /// <summary>Sets the first high watermark that a leader has reported. No batch is delivered until the local log reaches it.</summary>
    public void Expect(long committed)
    {
        Volatile.Write(ref _expected, committed);
        _worker.Signal();
    }

    /// <summary>Everything below an offset is committed.</summary>
    public void Commit(long highWatermark)
    {
        Volatile.Write(ref _highWatermark, highWatermark);
        _worker.Signal();
    }

    /// <summary>Stops the feed with a cause. Nothing else is delivered afterwards.</summary>
    public void Fail(Exception cause)
    {
        Interlocked.CompareExchange(ref _fatal, cause, null);
        _worker.Signal();
    }

    /// <summary>Completes when everything is delivered.</summary>
    public Task DrainAsync() => _worker.DrainAsync();

    /// <summary>Delivers everything that is already known, on the calling thread.</summary>
    public void Deliver()
    {
        lock (_delivery)
        {
            if (_listener is not { } listener || _isOver)
            {
                return;
            }
            try
            {
                do
                {
                    Volatile.Write(ref _busySince, _time.GetTimestamp());
                }
                while (Volatile.Read(ref _fatal) is null && DeliverNext(listener));
            }
            catch (Exception e)
            {
                // A listener that no longer follows the log must not serve, so the process exits.
                Interlocked.CompareExchange(ref _fatal, e, null);
                Failed(e);
            }
            finally
            {
                Volatile.Write(ref _busySince, Idle);
            }
            if (Volatile.Read(ref _fatal) is { } fatal)
            {
                _isOver = true;
                listener.OnFatal(fatal);
            }
        }
    }

    private bool DeliverNext(IMetadataQuorumListener listener)
    {
        long highWatermark = Volatile.Read(ref _highWatermark);
        if (_nextOffset < _log.StartOffset || _nextOffset < 0)
        {
            DeliverSnapshot(listener);
            return true;
        }
        // A snapshot's content is committed, and complete even if no batch follows it.
        highWatermark = Math.Max(highWatermark, _nextOffset);
        if ((_nextOffset < highWatermark || _hasOnlySnapshot) && IsCaughtUp(highWatermark))
        {
            DeliverCommitted(listener, highWatermark);
            return true;
        }
        if (TryTakeLeader(out LeaderAndEpoch leader))
        {
            listener.OnLeaderChange(leader);
            return true;
        }
        return false;
    }

    /// <summary>
    /// Whether the log has reached the first high watermark that a leader reported. It then has all that an earlier process of this node can have seen, because a leader
    /// reports none before a record of its own epoch is committed. Until then the snapshot is stale, and a broker that used it would treat the logs of all newer topics
    /// as stray.
    /// </summary>
    private bool IsCaughtUp(long highWatermark) => highWatermark >= Volatile.Read(ref _expected);

    private void DeliverSnapshot(IMetadataQuorumListener listener)
    {
        _hasOnlySnapshot = true;
        if (_log.Snapshots.Latest is not { } latest)
        {
            _nextOffset = 0;
            return;
        }
        listener.OnSnapshot(_log.Snapshots.Read(latest).Snapshot);
        _nextOffset = latest.Offset;
    }

    private void DeliverCommitted(IMetadataQuorumListener listener, long highWatermark)
    {
        _hasOnlySnapshot = false;
        listener.OnCommitted(Committed(_nextOffset, highWatermark));
        _nextOffset = Math.Max(_nextOffset, highWatermark);
    }

    private IEnumerable<CommittedBatch> Committed(long fromOffset, long highWatermark)
    {
        long next = fromOffset;
        while (next < highWatermark && TryTakeOwn(next, highWatermark) is { } own)
        {
            yield return own;
            next = own.LastOffset + 1;
        }
        if (next >= highWatermark)
        {
            yield break;
        }
        foreach (RecordBatch batch in _log.ReadBatches(next))
        {
            if (batch.LastOffset >= highWatermark)
            {
                yield break;
            }
            yield return MetadataBatchCodec.Decode(batch);
        }
    }

    private CommittedBatch? TryTakeOwn(long offset, long highWatermark)
    {
        lock (_gate)
        {
            while (_own.TryPeek(out CommittedBatch? first) && first.BaseOffset < offset)
            {
                _own.Dequeue();
            }
            return _own.TryPeek(out CommittedBatch? own) && own.BaseOffset == offset && own.LastOffset < highWatermark ? _own.Dequeue() : null;
        }
    }

    private bool TryTakeLeader(out LeaderAndEpoch leader)
    {
        lock (_gate)
        {
            if (_leaders is not [var next, ..] || next.EpochStartOffset >= _nextOffset)
            {
                leader = default;
                return false;
            }
            leader = next.Leader;
            _leaders.RemoveAt(0);
            return true;
        }
    }
}
