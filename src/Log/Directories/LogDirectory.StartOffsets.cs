using Microsoft.Extensions.Logging;

namespace Compat.Log;

/// <content>The warning for a damaged checkpoint of log start offsets.</content>
public sealed partial class LogDirectory
{
    private int _hasWarnedOfStartOffsets;

    /// <summary>Logs once that the checkpoint has lost start offsets.</summary>
    internal void WarnOfStartOffsets()
    {
        if (Interlocked.Exchange(ref _hasWarnedOfStartOffsets, 1) == 0)
        {
            LogStartOffsetsDamaged(_context.Logger, PathOf(StartOffsetsName));
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{File} is damaged or missing. Each log starts at the copy of its start offset, or else at its first segment, "
        + "and a replica also follows its leader. Without another replica, deleted records may be readable again: "
        + "check the earliest offsets with kafka-get-offsets, and repeat any lost deletion with kafka-delete-records")]
    private static partial void LogStartOffsetsDamaged(ILogger logger, string file);
}
