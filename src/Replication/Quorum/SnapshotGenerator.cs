using Compat.Platform;
using Compat.Replication.Metadata;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Quorum;

/// <summary>
/// Takes a snapshot after enough bytes or time since the last one, so that a start has little to replay. It writes concurrently with the replay, which is safe because
/// images are immutable.
/// </summary>
public sealed partial class SnapshotGenerator : IMetadataPublisher
{
    private readonly IMetadataQuorum _quorum;
    private readonly MetadataLoader _loader;
    private readonly SnapshotOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly SerialWorker _worker;
    private readonly RepeatedFailure _failure;
    private MetadataImage? _wanted;
    private long _lastSnapshotAt;

    /// <summary>Creates a generator, which must be the loader's last publisher.</summary>
    public SnapshotGenerator(
        IMetadataQuorum quorum,
        MetadataLoader loader,
        SnapshotOptions options,
        TimeProvider time,
        ILogger<SnapshotGenerator> logger)
    {
        _quorum = quorum;
        _loader = loader;
        _options = options;
        _time = time;
        _logger = logger;
        _worker = new SerialWorker("metadata snapshot", time, Emit);
        _failure = new RepeatedFailure(time);
        _lastSnapshotAt = time.GetTimestamp();
    }

    /// <inheritdoc/>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        if (image.Provenance.IsOffsetBatchAligned && IsDue())
        {
            _loader.ResetBytesSinceSnapshot();
            _lastSnapshotAt = _time.GetTimestamp();
            Volatile.Write(ref _wanted, image);
            _worker.Signal();
        }
    }

    /// <summary>Finishes the snapshot being written, if any.</summary>
    public Task StopAsync() => _worker.DrainAsync();

    /// <summary>Takes a snapshot of the current image in the background, although none is due.</summary>
    internal void Request()
    {
        if (_loader.Image is { Provenance: { IsOffsetBatchAligned: true, LastContainedOffset: >= 0 } } image)
        {
            Interlocked.CompareExchange(ref _wanted, image, null);
            _worker.Signal();
        }
    }

    private bool IsDue() => _loader.BytesSinceSnapshot >= _options.MaxBytesBetweenSnapshots
        || (_options.MaxInterval > TimeSpan.Zero && _time.GetElapsedTime(_lastSnapshotAt) >= _options.MaxInterval);

    private void Emit()
    {
        if (Interlocked.Exchange(ref _wanted, null) is not { } image)
        {
            return;
        }
        MetadataProvenance provenance = image.Provenance;
        var id = new OffsetAndEpoch(provenance.LastContainedOffset + 1, provenance.LastContainedEpoch);
        try
        {
            using IMetadataSnapshotWriter? writer = _quorum.CreateSnapshot(id, provenance.LastContainedLogTimeMs);
            writer?.Append(image.ToRecords());
            writer?.Freeze();
            _failure.End();
        }
        catch (ObjectDisposedException)
        {
            // The node is stopping, and its log still has all records.
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The log is unchanged, so nothing is lost; the next one is due as usual.
            if (_failure.ShouldLog(e.GetType().Name))
            {
                LogFailed(id, e);
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Writing metadata snapshot {Id} failed")]
    private partial void LogFailed(OffsetAndEpoch id, Exception exception);
}
