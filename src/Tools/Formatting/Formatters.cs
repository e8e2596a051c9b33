using Compat.Operations.Values;
using Compat.Tools.Framework;
using Compat.Tools.Registry;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Tools.Formatting;

/// <summary>The console consumers' formatters, by the names of Kafka's and Confluent's classes.</summary>
internal static class Formatters
{
    public const string Default = Package + "DefaultMessageFormatter";

    private const string Package = "org.apache.kafka.tools.consumer.";

    /// <summary>The names without their package.</summary>
    public static string[] Names() =>
    [
        "DefaultMessageFormatter", "LoggingMessageFormatter", "NoOpMessageFormatter", "OffsetsMessageFormatter", "GroupMetadataMessageFormatter",
        "TransactionLogMessageFormatter", "ShareGroupMessageFormatter", "group.share.ShareGroupStateMessageFormatter",
    ];

    /// <summary>Null for an unknown class.</summary>
    public static RecordFormatter? Create(string className, IReadOnlyDictionary<string, string> properties, ToolRun run) => className switch
    {
        // The second one also logs each record, at a level that Kafka's tools do not show.
        Default or Package + "LoggingMessageFormatter" => new ColumnFormatter(properties, run, hasSchemas: false),
        Package + "NoOpMessageFormatter" => new SilentFormatter(),
        Package + "OffsetsMessageFormatter" => new CoordinatorFormatter(CoordinatorRecords.Groups, LegacyOffsetCommitKey.RecordType, OffsetCommitKey.RecordType),
        Package + "GroupMetadataMessageFormatter" => new CoordinatorFormatter(CoordinatorRecords.Groups, GroupMetadataKey.RecordType, GroupMetadataKey.RecordType),
        Package + "TransactionLogMessageFormatter" => new CoordinatorFormatter(CoordinatorRecords.Transactions, TransactionLogKey.RecordType, TransactionLogKey.RecordType),
        Package + "ShareGroupMessageFormatter" => new CoordinatorFormatter(CoordinatorRecords.Groups, ShareGroupMemberMetadataKey.RecordType, ShareGroupStatePartitionMetadataKey.RecordType),
        Package + "group.share.ShareGroupStateMessageFormatter" => new CoordinatorFormatter(CoordinatorRecords.ShareState, ShareSnapshotKey.RecordType, ShareUpdateKey.RecordType),
        _ => ConfluentClasses.Is(className, ConfluentClasses.Formatter, out _) ? new ColumnFormatter(properties, run, hasSchemas: true) : null,
    };

    /// <summary>What to write instead of an unknown class, which is often a name from before Kafka 4.0.</summary>
    public static string AdviceFor(string className) => Array.Find(Names(), name => name.Split('.')[^1] == className.Split('.', '$')[^1]) is { } current
        ? $"Use --formatter {Package}{current} instead."
        : $"Java classes cannot be loaded. The formatters in {Package[..^1]} are built in: {string.Join(", ", Names())}. So are Confluent's three in io.confluent.kafka.formatter.";

    private sealed class SilentFormatter : RecordFormatter
    {
        public override void Write(in Record record, RecordOrigin origin, OutputWriter output)
        {
        }
    }
}
