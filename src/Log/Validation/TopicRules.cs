using Compat.Log.Configuration;
using Compat.Wire.Records;

namespace Compat.Log.Validation;

/// <summary>The validation rules that follow from a topic's settings.</summary>
internal static class TopicRules
{
    /// <summary>All rules, because clients are not trusted.</summary>
    public static RecordBatchRules ForClients(LogConfig config) => new()
    {
        IsFromClient = true,
        Compression = config.CompressionType is { } codec ? Compression.Of(codec, config.CompressionLevel) : null,
        IsCompacted = config.CleanupCompact,
        TimestampType = config.MessageTimestampType,
        TimestampBeforeMaxMs = config.MessageTimestampBeforeMaxMs,
        TimestampAfterMaxMs = config.MessageTimestampAfterMaxMs,
        MaxMessageBytes = config.MaxMessageBytes,
        MaxDecompressedMessageBytes = config.MaxDecompressedMessageBytes,
    };

    /// <summary>Coordinators choose their codec, timestamps and batch sizes, and may write control records. Unreadable or uncompactable records are
    /// still rejected.</summary>
    public static RecordBatchRules ForCoordinators(LogConfig config) => new()
    {
        IsCompacted = config.CleanupCompact,
        TimestampType = config.MessageTimestampType,
        MaxMessageBytes = int.MaxValue,
        MaxDecompressedMessageBytes = config.MaxDecompressedMessageBytes,
    };
}
