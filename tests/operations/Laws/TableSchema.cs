using System.Globalization;
using System.Text.Json;
using Avro;
using Avro.Generic;
using Confluent.Kafka;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Timestamp = Google.Protobuf.WellKnownTypes.Timestamp;

namespace Compat.Operations.Tests.Laws;

/// <summary>Writes a table's schema, and reads stored values with other people's code.</summary>
internal static class TableSchema
{
    private const int PrefixBytes = 5;

    public static (string Ending, SchemaType Type, string Text) Of(Table table) => table.Schema switch
    {
        SchemaKind.Avro => ("avsc", SchemaType.Avro, $$"""{"type":"record","name":"Row","fields":[{{Join(table, ",", AvroField)}}]}"""),
        SchemaKind.Protobuf => ("proto", SchemaType.Protobuf, $$"""
            syntax = "proto3"; import "google/protobuf/timestamp.proto";
            message Row { {{Join(table, " ", ProtoField)}} message Part { int64 id = 1; } }
            """),
        _ => ("schema.json", SchemaType.Json, $$"""{"type":"object","properties":{ {{Join(table, ",", JsonProperty)}} } }"""),
    };

    /// <summary>The <see cref="Table.MeaningOf"/> of a stored value, or why a consumer cannot read it.</summary>
    public static async Task<string> ReadAsync(Table table, ISchemaRegistryClient registry, string topic, byte[]? value)
    {
        if (value is null || (table.Schema != SchemaKind.None && value is not [0, _, _, _, _, ..]))
        {
            return $"no schema id in {Convert.ToHexString(value ?? [])}";
        }

        try
        {
            return Table.MeaningOf(table.Schema switch
            {
                SchemaKind.Avro => await ReadAvroAsync(table, registry, topic, value),
                SchemaKind.Protobuf => ReadProtobuf(table, value),
                _ => ReadJson(table, value[(table.Schema == SchemaKind.Json ? PrefixBytes : 0)..]),
            });
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            return $"unreadable {Convert.ToHexString(value)}: {e.Message}";
        }
    }

    private static string Join(Table table, string separator, Func<Column, int, string> write) =>
        string.Join(separator, table.Columns.Select(write));

    private static string AvroField(Column column, int index)
    {
        string type = column.Kind switch
        {
            ColumnKind.Id or ColumnKind.Count => "\"long\"",
            ColumnKind.Word => "\"string\"",
            ColumnKind.OptionalWord => """["null","string"]""",
            ColumnKind.Price => """{"type":"bytes","logicalType":"decimal","precision":12,"scale":3}""",
            ColumnKind.Weight => "\"double\"",
            ColumnKind.TimeInMillis => """{"type":"long","logicalType":"timestamp-millis"}""",
            ColumnKind.TimeInMicros => """{"type":"long","logicalType":"timestamp-micros"}""",
            ColumnKind.Flag => "\"boolean\"",
            _ => $$"""{"type":"record","name":"Part{{index}}","fields":[{"name":"id","type":"long"}]}""",
        };
        return $$"""{"name":"{{column.Name}}","type":{{type}} }""";
    }

    private static string ProtoField(Column column, int index)
    {
        string type = column.Kind switch
        {
            ColumnKind.Id or ColumnKind.Count => "int64",
            ColumnKind.Word => "string",
            ColumnKind.OptionalWord => "optional string",
            ColumnKind.Price or ColumnKind.Weight => "double",
            ColumnKind.Flag => "bool",
            ColumnKind.Nested => "Part",
            _ => "google.protobuf.Timestamp",
        };
        return $"{type} {column.Name} = {index + 1};";
    }

    private static string JsonProperty(Column column, int index) => $"\"{column.Name}\":" + column.Kind switch
    {
        ColumnKind.Id or ColumnKind.Count => """{"type":"integer"}""",
        ColumnKind.OptionalWord => """{"type":["null","string"]}""",
        ColumnKind.Price or ColumnKind.Weight => """{"type":"number"}""",
        ColumnKind.Flag => """{"type":"boolean"}""",
        ColumnKind.Nested => """{"type":"object","properties":{"id":{"type":"integer"}}}""",
        _ => """{"type":"string"}""",
    };

    private static async Task<object?[]> ReadAvroAsync(Table table, ISchemaRegistryClient registry, string topic, byte[] value)
    {
        var context = new SerializationContext(MessageComponentType.Value, topic);
        GenericRecord record = await new AvroDeserializer<GenericRecord>(registry).DeserializeAsync(value, isNull: false, context);
        return Array.ConvertAll(table.Columns, column => record[column.Name] switch
        {
            AvroDecimal number => (decimal)number,
            double number => (decimal)number,
            DateTime time => new DateTimeOffset(time.Ticks, TimeSpan.Zero),
            GenericRecord part => part["id"],
            var other => (object?)other,
        });
    }

    private static object?[] ReadProtobuf(Table table, byte[] value)
    {
        object?[] row = Array.ConvertAll(table.Columns, column => column.Kind switch
        {
            ColumnKind.Id or ColumnKind.Count or ColumnKind.Price or ColumnKind.Weight => 0L,
            ColumnKind.Word => "",
            ColumnKind.Flag => false,
            _ => (object?)null,
        });

        // One zero after the id stands for the file's first message.
        using var input = new CodedInputStream(value[(PrefixBytes + 1)..]);
        while (input.ReadTag() is > 0 and var tag)
        {
            int index = WireFormat.GetTagFieldNumber(tag) - 1;
            row[index] = table.Columns[index].Kind switch
            {
                ColumnKind.Id or ColumnKind.Count => input.ReadInt64(),
                ColumnKind.Word or ColumnKind.OptionalWord => input.ReadString(),
                ColumnKind.Price or ColumnKind.Weight => (decimal)input.ReadDouble(),
                ColumnKind.Flag => input.ReadBool(),
                ColumnKind.Nested => Int64Value.Parser.ParseFrom(input.ReadBytes()).Value,
                _ => Timestamp.Parser.ParseFrom(input.ReadBytes()).ToDateTimeOffset(),
            };
        }

        return row;
    }

    private static object?[] ReadJson(Table table, byte[] value)
    {
        using var json = JsonDocument.Parse(value);
        return Array.ConvertAll(table.Columns, column => ValueOf(column, json.RootElement, hasTypes: table.Schema == SchemaKind.Json));
    }

    /// <summary>Without a schema, a row of CSV is an object of strings under the names of its columns.</summary>
    private static object? ValueOf(Column column, JsonElement row, bool hasTypes)
    {
        JsonElement member = column.Kind switch
        {
            ColumnKind.Nested when !hasTypes && row.TryGetProperty($"{column.Name}.id", out JsonElement cell) => cell,
            ColumnKind.Nested => row.GetProperty(column.Name).GetProperty("id"),
            _ => row.GetProperty(column.Name),
        };
        return (member.ValueKind, column.Kind) switch
        {
            (JsonValueKind.Null, _) => null,
            (JsonValueKind.String, ColumnKind.Price or ColumnKind.Weight) when !hasTypes =>
                decimal.Parse(member.GetString()!, CultureInfo.InvariantCulture),
            (JsonValueKind.String, _) => member.GetString(),
            (JsonValueKind.Number, _) => member.GetDecimal(),
            _ => member.GetBoolean(),
        };
    }
}
