using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Files;

/// <summary>All kinds of files in a log's folder. FORMATS.md has their layouts.</summary>
internal static class LogFiles
{
    public static readonly LogFile TopicId = new("partition.metadata", DamageCheck.Metadata) { IsFlushed = true };
    public static readonly LogFile Epochs = new("leader-epoch-checkpoint", DamageCheck.Batches) { IsFlushed = true };

    /// <summary>
    /// Apache Kafka and earlier releases compact without raising the limit. They delete every file with this suffix when they open a log,
    /// so the file exists only while it is true.
    /// </summary>
    public static readonly LogFile CleaningLimit = new("cleaning-limit" + LogFileNames.DeletedSuffix, DamageCheck.Checksum) { IsFlushed = true };

    /// <summary>The limit of version 0.9.0. Another program may have compacted the log since it was written.</summary>
    public static readonly LogFile UntrustedCleaningLimit = new("cleaning-limit", DamageCheck.Harmless) { IsKept = false, IsMoved = false };

    /// <summary>Apache Kafka and earlier releases delete every file with this suffix when they open a log, so their changes cannot make it wrong.</summary>
    public static readonly LogFile StartOffset = new("start-offset" + LogFileNames.DeletedSuffix, DamageCheck.Checksum);

    /// <summary>It has that suffix for the same reason.</summary>
    public static readonly LogFile Segments = new("segments" + LogFileNames.DeletedSuffix, DamageCheck.Checksum) { IsFlushed = true };

    public static readonly LogFile CleanedOffset = new("cleaned-offset", DamageCheck.Checksum) { IsFlushed = true };
    public static readonly LogFile ConfirmedOffset = new("confirmed-offset", DamageCheck.Checksum) { IsFlushed = true };
    public static readonly LogFile DeleteHorizon = new("delete-horizon", DamageCheck.Checksum);
    public static readonly LogFile AddedInEpoch = new("added-in-epoch", DamageCheck.Checksum);

    /// <summary>An empty file. Without it, a start could not tell a partial copy from the damaged log.</summary>
    public static readonly LogFile Copying = new("copying", DamageCheck.Harmless) { IsFlushed = true };

    public static readonly LogFile LostEnds = new("lost-ends", DamageCheck.Checksum) { IsFlushed = true };
    public static readonly LogFile UnknownResults = new("unknown-results", DamageCheck.Checksum) { IsFlushed = true };
    public static readonly LogFile TornEnd = new("last-torn-end", DamageCheck.Harmless);
    public static readonly LogFile LoadedAt = new("loaded-at", DamageCheck.Harmless);

    /// <summary>Only the metadata log has this file, and that log never moves.</summary>
    public static readonly LogFile FlushedOffset = new("flushed-offset", DamageCheck.Checksum) { IsMoved = false };

    public static readonly LogFile[] All =
    [
        new(LogFile.AnyOffset + LogFileNames.LogSuffix, DamageCheck.Checksum) { IsFlushed = true },
        new(LogFile.AnyOffset + LogFileNames.OffsetIndexSuffix, DamageCheck.Batches),
        new(LogFile.AnyOffset + LogFileNames.TimeIndexSuffix, DamageCheck.Batches),
        new(LogFile.AnyOffset + LogFileNames.TransactionIndexSuffix, DamageCheck.Checksum) { IsFlushed = true },
        new(LogFile.AnyOffset + LogFileNames.TransactionChecksumSuffix, DamageCheck.Batches),
        new(LogFile.AnyOffset + LogFileNames.PinnedSuffix, DamageCheck.Harmless),
        new(LogFile.AnyOffset + LogFileNames.ProducerSnapshotSuffix, DamageCheck.Checksum),
        TopicId, Epochs, CleaningLimit, UntrustedCleaningLimit, StartOffset, Segments, CleanedOffset, ConfirmedOffset, DeleteHorizon,
        AddedInEpoch, Copying, LostEnds, UnknownResults, TornEnd, LoadedAt, FlushedOffset,
    ];

    private static readonly string[] TemporarySuffixes = [LogFileNames.DeletedSuffix, LogFileNames.CleanedSuffix, StorageText.TemporarySuffix];

    /// <summary>Whether a start keeps a file. It keeps unknown ones, such as the records in <c>.damaged</c> files.</summary>
    public static bool IsKept(string name) => FindNamed(name)?.IsKept ?? !IsTemporary(name);

    /// <summary>Whether a move copies a file. The move abandons a running compaction, so it leaves a swap behind.</summary>
    public static bool IsMoved(string name) =>
        FindNamed(name)?.IsMoved ?? !(IsTemporary(name) || name.EndsWith(LogFileNames.SwapSuffix, StringComparison.Ordinal));

    private static LogFile? FindNamed(string name)
    {
        foreach (LogFile file in All)
        {
            if (file.Name == name)
            {
                return file;
            }
        }

        return null;
    }

    private static bool IsTemporary(string name)
    {
        foreach (string suffix in TemporarySuffixes)
        {
            if (name.EndsWith(suffix, StringComparison.Ordinal))
            {
                return true;
            }
        }

        return false;
    }
}
