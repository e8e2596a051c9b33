using Compat.Log.Storage;
using Compat.Wire;

namespace Compat.Log;

/// <summary>What may be acknowledged with <c>flush.messages</c>. The flushes themselves are in LogFlusher.cs.</summary>
public sealed partial class PartitionLog
{
    /// <summary>
    /// Called when a flush has ended, well or not, and when the log has failed: what may be acknowledged may have changed.
    /// On a thread of the flushes and without locks. Set once, before the log is appended to.
    /// </summary>
    public Action? OnFlushed { get; set; }

    /// <summary>
    /// The offset below which records may be acknowledged: <c>flush.messages</c> bounds how many acknowledged records a
    /// loss of power may take, which are fewer than that. With 1 it is the <see cref="RecoveryPoint"/>.
    /// </summary>
    public long AcknowledgeableOffset
    {
        get
        {
            long messages = Config.FlushMessages;
            return messages > long.MaxValue / 2 ? long.MaxValue : RecoveryPoint + messages - 1;
        }
    }

    /// <summary>
    /// Whether the last flush found no room on the device, so that what waits for it cannot be acknowledged now. It is
    /// tried again.
    /// </summary>
    public bool IsFlushRefused => _flusher.IsRefused;

    /// <summary>
    /// Whether this replica may say that it has all of its records. With <c>flush.messages</c> it may not before they are on
    /// the device: then a flush is asked for, and <see cref="OnFlushed"/> says when to look again.
    /// </summary>
    public bool MayAcknowledgeAll()
    {
        bool mayAcknowledge = LogEndOffset <= AcknowledgeableOffset;
        if (!mayAcknowledge)
        {
            _flusher.RequestFlush();
        }

        return mayAcknowledge;
    }

    /// <summary>Returns when everything appended so far is on the device.</summary>
    /// <exception cref="StorageFullException">The device has no room for what belongs to the records; it may be tried again.</exception>
    /// <exception cref="IOException">The device fails; the log is offline from then on, because what it holds is not known.</exception>
    public void Flush() => _flusher.FlushUpTo(LogEndOffset);

    /// <summary>
    /// Starts writing appended data to the device without waiting for it. For appends of gigabytes: the operating system would
    /// collect them in memory until it blocks all writers.
    /// </summary>
    public void StartFlush() => Volatile.Read(ref _segments).Active.Records.StartFlush();

    private AppendResult FlushBefore(AppendResult result)
    {
        try
        {
            Flush();
            return result;
        }
        catch (IOException exception)
        {
            return AppendResult.Failed(ErrorCode.KafkaStorageError, exception.Message, LogStartOffset);
        }
    }
}
