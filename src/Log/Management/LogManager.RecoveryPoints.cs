namespace Compat.Log;

/// <summary>Checkpoints the recovery points before their period ends, so that a start after a crash has little to do and to guess.</summary>
public sealed partial class LogManager
{
    /// <summary>Recovery writes everything above the checkpoint again, so this limits its work for logs that flush.</summary>
    internal const long MaxBytesBetweenCheckpoints = 32 << 20;

    /// <summary>Long enough that one checkpoint covers the deleted partitions of a topic, or many flushes.</summary>
    internal static readonly TimeSpan EarlyCheckpointDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Long enough that the first writes to a new topic do not share the disk with the checkpoint's flushes.</summary>
    private static readonly TimeSpan CreationCheckpointDelay = TimeSpan.FromMilliseconds(900);

    private long _bytesSinceCheckpoint;
    private int _isCreationPending;
    private int _isEarlyCheckpointPending;
    private int _hasDeletedLogs;

    void ILogOwner.OnSegmentFlushed(PartitionLog log)
    {
        _scheduleRecoveryPoints();
        Cleaner.OnRolled(log);
    }

    void ILogOwner.OnTruncatedBelowCheckpoint()
    {
        WriteRecoveryPoints();
        WriteCleanedOffsets();
    }

    void ILogOwner.OnBytesFlushed(int bytes)
    {
        if (Interlocked.Add(ref _bytesSinceCheckpoint, bytes) >= MaxBytesBetweenCheckpoints)
        {
            CheckpointEarly();
        }
    }

    // The checkpoint also lists the logs that exist. A start tells a lost log from one that was not created yet by that list.
    private void CheckpointCreation()
    {
        if (!_options.FlushOnClose || Interlocked.Exchange(ref _isCreationPending, 1) != 0)
        {
            return;
        }

        _context.Later.Add(CreationCheckpointDelay, () =>
        {
            Interlocked.Exchange(ref _isCreationPending, 0);
            CheckpointEarly();
        });
    }

    private void CheckpointEarly()
    {
        if (!_options.FlushOnClose || Interlocked.Exchange(ref _isEarlyCheckpointPending, 1) != 0)
        {
            return;
        }

        _context.Later.Add(EarlyCheckpointDelay, () =>
        {
            Interlocked.Exchange(ref _bytesSinceCheckpoint, 0);
            Interlocked.Exchange(ref _isEarlyCheckpointPending, 0);

            // No file may be created in the place of a directory that was moved or unmounted.
            if (Directories.All(directory => !directory.IsOnline || directory.HasOwnFiles()))
            {
                WriteRecoveryPoints();
                DropDeletedFromCheckpoints();
            }
        });
    }

    private void CheckpointDeletion()
    {
        Interlocked.Exchange(ref _hasDeletedLogs, 1);
        CheckpointEarly();
    }

    // Once a deleted log's folder is gone, a start would take its entries for those of a recreated topic, and report a loss.
    private void DropDeletedFromCheckpoints()
    {
        if (Interlocked.Exchange(ref _hasDeletedLogs, 0) == 0)
        {
            return;
        }

        WriteCheckpoints(directory => directory.HighWatermarks, flush: true);
        WriteCleanedOffsets();
        WriteLogStartOffsets();
    }
}
