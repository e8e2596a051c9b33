using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>
/// Replays the committed metadata log into images and passes them to publishers. Batches that arrive together form one image, and a metadata transaction (KIP-868)
/// becomes visible atomically.
/// </summary>
/// <param name="onLeaderChange">Called for each leader change, after all images that precede it.</param>
/// <param name="onFatal">Called with the cause when the metadata can no longer be followed.</param>
public sealed class MetadataLoader(Action<LeaderAndEpoch> onLeaderChange, Action<Exception> onFatal) : IMetadataQuorumListener
{
    private readonly List<IMetadataPublisher> _publishers = [];
    private readonly OffsetWaiters<bool> _waiters = new(reached: true);
    private MetadataDelta _delta = new(MetadataImage.Empty);
    private MetadataProvenance _position = MetadataProvenance.Empty;
    private List<MetadataRecord>? _transaction;
    private bool _hasPublished;
    private volatile MetadataImage _image = MetadataImage.Empty;
    private long _bytesSinceSnapshot;

    /// <summary>The newest image that all publishers have applied.</summary>
    public MetadataImage Image => _image;

    /// <summary>True while the log is within a transaction, whose records are not in the image.</summary>
    public bool IsInTransaction => _transaction is not null;

    /// <summary>The bytes of log replayed since the last snapshot was loaded or taken.</summary>
    public long BytesSinceSnapshot => Interlocked.Read(ref _bytesSinceSnapshot);

    /// <summary>Adds a publisher. Call it before the quorum starts.</summary>
    public void AddPublisher(IMetadataPublisher publisher) => _publishers.Add(publisher);

    /// <summary>Resets <see cref="BytesSinceSnapshot"/> to 0.</summary>
    public void ResetBytesSinceSnapshot() => Interlocked.Exchange(ref _bytesSinceSnapshot, 0);

    /// <summary>Waits until all publishers have applied an image that contains an offset. False if that will never happen.</summary>
    public ValueTask<bool> WaitUntilAppliedAsync(long offset, CancellationToken cancellation = default) =>
        _waiters.WaitAsync(offset, cancellation);

    /// <summary>Waits until all publishers have applied an image that satisfies a condition. False if that will never happen.</summary>
    public async ValueTask<bool> WaitUntilAsync(Func<MetadataImage, bool> condition, CancellationToken cancellation = default)
    {
        while (true)
        {
            MetadataImage image = _image;
            if (condition(image))
            {
                return true;
            }
            if (!await WaitUntilAppliedAsync(image.Provenance.LastContainedOffset + 1, cancellation).ConfigureAwait(false))
            {
                return false;
            }
        }
    }

    /// <inheritdoc/>
    public void OnSnapshot(MetadataSnapshot snapshot)
    {
        _delta = new MetadataDelta(MetadataImage.Empty with { FirstLeaderEpochs = FirstLeaderEpochs.UnknownBefore(snapshot.Id.Offset) });
        foreach (MetadataRecord record in snapshot.Records)
        {
            _delta.Replay(record);
        }
        _position = new MetadataProvenance(
            snapshot.Id.Offset - 1,
            snapshot.Id.Epoch,
            snapshot.LastContainedLogTimestampMs,
            IsOffsetBatchAligned: true);
        _transaction = null;
        ResetBytesSinceSnapshot();
        // At startup the log still follows, and the snapshot alone would show stale state.
        if (_hasPublished)
        {
            MetadataImage image = _delta.Apply(_position);
            Publish(MetadataDelta.Between(_image, image), image);
        }
    }

    /// <inheritdoc/>
    public void OnCommitted(IEnumerable<CommittedBatch> batches)
    {
        foreach (CommittedBatch batch in batches)
        {
            Replay(batch);
        }
        if (_position.LastContainedOffset > _image.Provenance.LastContainedOffset)
        {
            Publish(_delta, _delta.Apply(_position));
        }
    }

    /// <inheritdoc/>
    public void OnLeaderChange(LeaderAndEpoch leader) => onLeaderChange(leader);

    /// <inheritdoc/>
    public void OnFatal(Exception cause)
    {
        _waiters.End(false);
        onFatal(cause);
    }

    private void Replay(CommittedBatch batch)
    {
        for (int i = 0; i < batch.Records.Count; i++)
        {
            Replay(batch.Records[i]);
            MoveTo(batch, batch.BaseOffset + i, isAligned: false);
        }
        MoveTo(batch, batch.LastOffset, isAligned: true);
        Interlocked.Add(ref _bytesSinceSnapshot, batch.SizeInBytes);
    }

    private void MoveTo(CommittedBatch batch, long offset, bool isAligned)
    {
        // The image does not advance into a transaction until that has ended.
        if (_transaction is null)
        {
            _position = new MetadataProvenance(offset, batch.Epoch, batch.AppendTimestampMs, isAligned);
        }
    }

    private void Replay(MetadataRecord record)
    {
        switch (record.Message)
        {
            case BeginTransactionRecord:
                ThrowIf(IsInTransaction, "A metadata transaction begins inside another one.");
                _transaction = [];
                break;
            case EndTransactionRecord:
                ThrowIf(!IsInTransaction, "A metadata transaction ends without having begun.");
                _transaction!.ForEach(_delta.Replay);
                _transaction = null;
                break;
            case AbortTransactionRecord:
                ThrowIf(!IsInTransaction, "A metadata transaction aborts without having begun.");
                _transaction = null;
                break;
            case not null when _transaction is not null:
                _transaction.Add(record);
                break;
            default:
                _delta.Replay(record);
                break;
        }
    }

    private void Publish(MetadataDelta delta, MetadataImage image)
    {
        foreach (IMetadataPublisher publisher in _publishers)
        {
            publisher.OnMetadataUpdate(delta, image);
        }
        _hasPublished = true;
        _image = image;
        _delta = new MetadataDelta(image);
        foreach (IMetadataPublisher publisher in _publishers)
        {
            publisher.OnMetadataVisible(delta);
        }
        _waiters.Reach(image.Provenance.LastContainedOffset + 1);
    }

    private static void ThrowIf(bool condition, string message)
    {
        if (condition)
        {
            throw new MetadataException(message);
        }
    }
}
