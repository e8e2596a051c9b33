using System.Buffers.Binary;
using System.Text;
using Compat.Operations.Values;
using Compat.Replication.Metadata;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Tools.Dumping;

/// <summary>Turns the key and value of a record into text. Null stands for a part that is not printed.</summary>
internal delegate (string? Key, string? Payload) RecordDecoder(in Record record);

/// <summary>The decoders of kafka-dump-log.</summary>
internal static class RecordDecoders
{
    private const string Package = "org.apache.kafka.tools.api.";

    /// <summary>The decoder that the options select; null if they do not ask for the content of records.</summary>
    public static RecordDecoder? Select(ParsedArguments arguments) =>
        arguments.Has("offsets-decoder") ? ForCoordinator(CoordinatorRecords.Groups)
            : arguments.Has("transaction-log-decoder") ? ForCoordinator(CoordinatorRecords.Transactions)
            : arguments.Has("cluster-metadata-decoder") ? DecodeMetadata
            : arguments.Has("share-group-state-decoder") ? ForCoordinator(CoordinatorRecords.ShareState)
            : arguments.Count("print-data-log", "key-decoder-class", "value-decoder-class") > 0
                ? ForClasses(ClassOf(arguments.Text("key-decoder-class")), ClassOf(arguments.Text("value-decoder-class")))
            : null;

    /// <summary>Adds the content of a control record to its entry.</summary>
    public static void DescribeControl(in Record record, Dictionary<string, object?> entry)
    {
        ControlRecordType type = ControlRecordTypes.Parse(record.Key);
        if (type is ControlRecordType.Abort or ControlRecordType.Commit)
        {
            entry["endTxnMarker"] = type == ControlRecordType.Abort ? "ABORT" : "COMMIT";
            entry["coordinatorEpoch"] = EndTransactionMarker.Read(record).CoordinatorEpoch;
            return;
        }

        if (type == ControlRecordType.Unknown)
        {
            entry["controlType"] = $"UNKNOWN({BinaryPrimitives.ReadInt16BigEndian(record.Key[2..])})";
            return;
        }

        // The first field of each of these records is its version.
        byte[] value = record.Value.ToArray();
        var reader = new WireReader(value);
        short version = new WireReader(value).ReadInt16();
        IStoredRecord content = type switch
        {
            ControlRecordType.LeaderChange => LeaderChangeMessage.Read(ref reader, version),
            ControlRecordType.SnapshotHeader => SnapshotHeaderRecord.Read(ref reader, version),
            ControlRecordType.SnapshotFooter => SnapshotFooterRecord.Read(ref reader, version),
            ControlRecordType.KRaftVersion => KRaftVersionRecord.Read(ref reader, version),
            _ => VotersRecord.Read(ref reader, version),
        };
        entry[type.ToString()] = WireJson.Of(content.ListFields(version));
    }

    private static Func<byte[], string> ClassOf(string? name) => name switch
    {
        null or Package + "StringDecoder" => Encoding.UTF8.GetString,
        Package + "IntegerDecoder" => bytes => $"{new WireReader(bytes).ReadInt32()}",
        Package + "LongDecoder" => bytes => $"{new WireReader(bytes).ReadInt64()}",
        Package + "DefaultDecoder" => Convert.ToHexString,
        _ => throw new ToolException(name, "java.lang.ClassNotFoundException")
        {
            Advice = $"The decoders are {Package}StringDecoder, and IntegerDecoder, LongDecoder and DefaultDecoder of that package.",
        },
    };

    private static RecordDecoder ForClasses(Func<byte[], string> key, Func<byte[], string> value) =>
        (in record) => (record.IsKeyNull ? null : key(record.Key.ToArray()), record.IsValueNull ? null : value(record.Value.ToArray()));

    private static (string? Key, string? Payload) DecodeMetadata(in Record record)
    {
        try
        {
            (IMetadataRecord message, short version) = MetadataRecordSerde.Read(record.Value.ToArray());
            string type = string.Concat(message.GetType().Name.Select((letter, i) => i > 0 && char.IsUpper(letter) ? $"_{letter}" : $"{char.ToUpperInvariant(letter)}"));
            return (null, $"{{\"type\":\"{type}\",\"version\":{version},\"data\":{WireJson.Of(((IStoredRecord)message).ListFields(version))}}}");
        }
        catch (WireFormatException e)
        {
            return (null, $"Error at {record.Offset}, skipping. {e.Message}");
        }
    }

    private static RecordDecoder ForCoordinator(CoordinatorRecords records) => (in record) =>
    {
        if (record.IsKeyNull)
        {
            throw new ToolException($"Failed to decode message at offset {record.Offset} using the specified decoder (message had a missing key)", ToolException.Kafka);
        }

        try
        {
            byte[] key = record.Key.ToArray(), value = record.Value.ToArray();
            short type = CoordinatorRecords.PrefixOf(key);
            if (records.KeyJson(key) is not { } keyJson)
            {
                return ($"Unknown record type {type} at offset {record.Offset}, skipping.", null);
            }

            return (
                $"{{\"type\":\"{type}\",\"data\":{keyJson}}}",
                record.IsValueNull ? "<DELETE>" : $"{{\"version\":\"{CoordinatorRecords.PrefixOf(value)}\",\"data\":{records.ValueJson(type, value, Explain)}}}");
        }
        catch (WireFormatException e)
        {
            return ($"Error at offset {record.Offset}, skipping. {e.Message}", null);
        }
    };

    /// <summary>Kafka's dump decodes the subscriptions and assignments of classic consumers. Null keeps a field as it is.</summary>
    private static FieldList? Explain(IStoredRecord value, string name, object? field) =>
        value is GroupMetadataValue { ProtocolType: "consumer" } && name is "Subscription" or "Assignment" && field is ReadOnlyMemory<byte> bytes
            ? ConsumerProtocol(name == "Subscription", bytes)
            : null;

    private static FieldList? ConsumerProtocol(bool isSubscription, ReadOnlyMemory<byte> bytes) => isSubscription
        ? ConsumerProtocolBytes.Read<ConsumerProtocolSubscription>(bytes, out short version)?.ListFields(version)
        : ConsumerProtocolBytes.Read<ConsumerProtocolAssignment>(bytes, out version)?.ListFields(version);
}
