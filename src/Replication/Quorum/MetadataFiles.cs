using Compat.Log;
using Compat.Log.Segments;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum.Core;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Quorum;

/// <summary>
/// Opens and verifies a node's metadata. A node of a cluster keeps damaged files aside, and fetches the metadata again. A single node has no
/// other copy, so it refuses to start.
/// </summary>
internal sealed partial class MetadataFiles(MetadataLog log, QuorumFormatting formatting, VoterHistory voters, QuorumState state)
{
    public MetadataLog Log => log;

    public QuorumFormatting Formatting => formatting;

    public VoterHistory Voters => voters;

    public QuorumState State => state;

    /// <summary>Whether the log is empty, although the node's other files show that its cluster has had metadata.</summary>
    public bool IsLost { get; private init; }

    /// <exception cref="MetadataException">The metadata contradicts the settings, or is damaged and has no other copy.</exception>
    /// <exception cref="IOException">The device fails, or the log is damaged and has no other copy.</exception>
    public static MetadataFiles Open(MetadataQuorumOptions options, LogContext context)
    {
        try
        {
            return Read(options, context);
        }
        catch (Exception damage) when (IsDamage(damage) && options.HasOtherCopies)
        {
            string aside = LogDirectoryName.Aside(MetadataLog.TopicPartition, context.NextUniqueName(), LogDirectoryKind.Stray);
            context.Storage.Rename(DirectoryOf(options), Path.Combine(options.LogDirectory, aside));
            LogPutAside(context.Logger, (damage as LogDamagedException)?.Finding ?? damage.Message, Path.Combine(options.LogDirectory, aside));
            return Read(options, context);
        }
        catch (MetadataException damage) when (damage.IsDamage)
        {
            throw new MetadataException($"{damage.Message} {DescribeRemedy(options, context)}", damage);
        }
    }

    private static bool IsDamage(Exception exception) => exception is LogDamagedException or MetadataException { IsDamage: true };

    private static string DirectoryOf(MetadataQuorumOptions options) => Path.Combine(options.LogDirectory, MetadataLog.TopicPartition.ToString());

    private static string DescribeRemedy(MetadataQuorumOptions options, LogContext context)
    {
        bool hasAllRecords = context.Storage.FileExists(Path.Combine(DirectoryOf(options), LogFileNames.Name(0, LogFileNames.LogSuffix)));
        string backup = $"No other controller has a copy, so restore {options.LogDirectory} from a backup.";
        return hasAllRecords ? $"{backup} If the damaged file is a snapshot other than the first, just delete it, because the log has all its records." : backup;
    }

    private static MetadataFiles Read(MetadataQuorumOptions options, LogContext context)
    {
        MetadataLog log = MetadataLog.Open(options, context);
        try
        {
            log.Snapshots.VerifyLatest();
            var formatting = QuorumFormatting.Of(options, log, context);
            VoterHistory voters = formatting.Voters();
            bool isEmpty = log.EndOffset == 0;
            QuorumState? stored = ReadState(options, context, log);
            bool mayLackRecords = options is { CanBeVoter: true, HasOtherCopies: true } && (isEmpty || stored is null or { MayLackRecords: true } || log.HasLostEnd);
            return new MetadataFiles(log, formatting, voters, (stored ?? QuorumState.Initial) with { MayLackRecords = mayLackRecords })
            {
                IsLost = isEmpty && options.CanBeVoter && CheckLost(options, context, log),
            };
        }
        catch
        {
            // Nothing is written, so that the files stay as they were found.
            log.Abandon();
            throw;
        }
    }

    private static bool CheckLost(MetadataQuorumOptions options, LogContext context, MetadataLog log)
    {
        if (options.HasOtherCopies)
        {
            return options.HasTopicLogs() || context.Storage.List(options.LogDirectory).Any(entry => IsPutAside(entry.Name));
        }

        if (options.HasTopicLogs())
        {
            throw new MetadataException($"The metadata log in {log.DirectoryPath} has no records, although there are logs of topics: restore {options.LogDirectory} "
                + "from a backup, or move the logs away to begin with a new cluster.");
        }

        return false;
    }

    private static bool IsPutAside(string name) =>
        LogDirectoryName.TryParse(name, out TopicPartition partition, out LogDirectoryKind kind) && partition == MetadataLog.TopicPartition && kind == LogDirectoryKind.Stray;

    // The log stays, because it may be the only one that has the last records.
    private static QuorumState? ReadState(MetadataQuorumOptions options, LogContext context, MetadataLog log)
    {
        var file = new QuorumStateFile(context.Storage, log.DirectoryPath);
        try
        {
            return context.Storage.FileExists(file.FilePath) ? file.Read() : null;
        }
        catch (MetadataException damage) when (options.HasOtherCopies)
        {
            string aside = file.FilePath + LogFileNames.DamagedSuffix;
            context.Storage.Rename(file.FilePath, aside);
            LogPutAside(context.Logger, damage.Message, aside);
            return null;
        }
        catch (MetadataException damage)
        {
            throw new MetadataException($"{damage.Message} Delete that file: the only controller of a cluster writes it again.", damage);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "This node's metadata is damaged: {Problem} It is kept as {Path}, and the node catches up from the other controllers")]
    private static partial void LogPutAside(ILogger logger, string problem, string path);
}
