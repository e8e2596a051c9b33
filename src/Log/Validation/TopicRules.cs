using Compat.Log.Configuration;
using Compat.Wire.Records;

namespace Compat.Log.Validation;

/// <summary>What a topic's settings demand of a batch.</summary>
internal static class TopicRules
{
    /// <summary>Everything: nothing that a client says is believed.</summary>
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

    /// <summary>Coordinators choose codec and time themselves, and write control records; a record that cannot be read or compacted is refused all the same.</summary>
    public static RecordBatchRules ForCoordinators(LogConfig config) => new()
    {
        IsCompacted = config.CleanupCompact,
        TimestampType = config.MessageTimestampType,
        MaxMessageBytes = config.MaxMessageBytes,
        MaxDecompressedMessageBytes = config.MaxDecompressedMessageBytes,
    };
}
