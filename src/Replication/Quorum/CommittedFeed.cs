using Compat.Replication.Metadata;
using Compat.Wire.Records;

namespace Compat.Replication.Quorum;

/// <summary>
/// Delivers snapshots, committed batches and leader changes to the listener, in the order of the log, on one logical thread beside the
/// quorum. Batches that this node appended are kept until they are delivered, so that a leader need not read its own log.
/// </summary>
internal sealed class CommittedFeed
{
    private const long Resting = long.MinValue;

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
    private long _tellingSince = Resting;
    private bool _hasOnlySnapshot;
    private Exception? _fatal;
    private bool _isOver;

    public CommittedFeed(MetadataLog log, TimeProvider time)
    {
        _log = log;
        _time = time;
        _worker = new SerialWorker(Deliver);
    }

    /// <summary>Told of what the listener has thrown.</summary>
    public required Action<Exception> Failed { get; init; }

    /// <summary>Whether the listener is busy with what it was told last.</summary>
    public bool IsBusy => Volatile.Read(ref _tellingSince) != Resting;

    /// <summary>For how long the listener has been busy with what it was told last; zero if it rests.</summary>
    public TimeSpan BusyFor => Volatile.Read(ref _tellingSince) is var since and not Resting ? _time.GetElapsedTime(since) : TimeSpan.Zero;

    /// <summary>Whether this node leads and the listener has not been told yet.</summary>
    public bool HasUntoldLeadership
    {
        get
        {
            lock (_gate)
            {
                return _leaders.Exists(next => next.EpochStartOffset >= 0);
            }
        }
    }

    /// <summary>Tells everything that is known by now, and from then on the rest.</summary>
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

    /// <summary>Another leads: what was appended may be replaced.</summary>
    public void ForgetOwn()
    {
        lock (_gate)
        {
            _own.Clear();
        }
    }

    /// <param name="leader">Another leader or epoch.</param>
    /// <param name="epochStartOffset">For this node itself: the offset that is told first.</param>
    public void AddLeader(LeaderAndEpoch leader, long epochStartOffset)
    {
        lock (_gate)
        {
            // If this node was not yet told that it leads, and no longer does, it need not be told.
            _leaders.RemoveAll(waiting => waiting.EpochStartOffset >= 0);
            _leaders.Add((leader, epochStartOffset));
        }
        _worker.Signal();
    }

    /// <summary>A leader has said for the first time what is committed: nothing is told before that is here.</summary>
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

    /// <summary>Ends with a reason; nothing else is told any more.</summary>
    public void Fail(Exception cause)
    {
        Interlocked.CompareExchange(ref _fatal, cause, null);
        _worker.Signal();
    }

    /// <summary>Returns when everything is told.</summary>
    public Task DrainAsync() => _worker.DrainAsync();

    /// <summary>Returns when everything is told that is known by now.</summary>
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
                    Volatile.Write(ref _tellingSince, _time.GetTimestamp());
                }
                while (Volatile.Read(ref _fatal) is null && DeliverNext(listener));
            }
            catch (Exception e)
            {
                // A listener that does not follow the log any more must not serve: the process ends.
                Interlocked.CompareExchange(ref _fatal, e, null);
                Failed(e);
            }
            finally
            {
                Volatile.Write(ref _tellingSince, Resting);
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
        // What a snapshot has is committed, and complete even if nothing follows it.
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
    /// Whether all is here that a leader said first is committed, and so all that an earlier process of this node can have known: a leader
    /// says nothing before a record of its own epoch is committed. Until then the snapshot is a past, and a broker that went by it would put
    /// the logs of all topics made since aside.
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
