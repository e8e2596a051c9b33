using System.Text.Json.Nodes;
using Avro;
using Avro.Generic;

namespace Compat.Schemas.Tests.Avro;

/// <summary>Random schemas, and random values in two forms: as objects of Apache.Avro and in Avro's JSON encoding.</summary>
internal sealed class RandomAvro(Random random)
{
    private static readonly string[] Primitives = ["null", "boolean", "int", "long", "float", "double", "bytes", "string"];

    private readonly List<string> _names = [];
    private int _count;

    public string NextSchema() => AvroText.Quoted(NextRecord(3, out _));

    public (object? Datum, JsonNode? Json) NextValue(Schema schema)
    {
        switch (schema)
        {
            case RecordSchema type:
                var record = new GenericRecord(type);
                var fields = new JsonObject();
                foreach (Field field in type.Fields)
                {
                    (object? datum, fields[field.Name]) = NextValue(field.Schema);
                    record.Add(field.Name, datum);
                }

                return (record, fields);
            case UnionSchema union:
                Schema branch = union[random.Next(union.Count)];
                var chosen = NextValue(branch);
                return (chosen.Datum, branch.Tag == Schema.Type.Null ? null : new JsonObject { [branch.Fullname] = chosen.Json });
            case ArraySchema array:
                var items = Enumerable.Range(0, random.Next(3)).Select(_ => NextValue(array.ItemSchema)).ToList();
                return (items.Select(item => item.Datum).ToArray(), new JsonArray([.. items.Select(item => item.Json)]));
            case MapSchema map:
                var entries = Enumerable.Range(0, random.Next(3)).ToDictionary(i => NextString() + i, _ => NextValue(map.ValueSchema));
                return (entries.ToDictionary(entry => entry.Key, entry => entry.Value.Datum), new JsonObject(entries.Select(entry => KeyValuePair.Create(entry.Key, entry.Value.Json))));
            case EnumSchema type:
                string symbol = type[random.Next(type.Count)];
                return (new GenericEnum(type, symbol), symbol);
            case FixedSchema type:
                byte[] content = NextBytes(type.Size);
                return (new GenericFixed(type, content), System.Text.Encoding.Latin1.GetString(content));
        }

        long bits = BitConverter.ToInt64(NextBytes(8));
        object? value = schema.Tag switch
        {
            Schema.Type.Boolean => bits < 0,
            Schema.Type.Int => (int)bits >> random.Next(32),
            Schema.Type.Long => bits >> random.Next(64),
            Schema.Type.Float => BitConverter.Int32BitsToSingle((int)bits) is var number && float.IsFinite(number) ? number : 0f,
            Schema.Type.Double => BitConverter.Int64BitsToDouble(bits) is var number && double.IsFinite(number) ? number : 0d,
            Schema.Type.Bytes => NextBytes(random.Next(100)),
            Schema.Type.String => NextString(),
            _ => null,
        };
        return (value, System.Text.Json.JsonSerializer.SerializeToNode(value is byte[] bytes ? System.Text.Encoding.Latin1.GetString(bytes) : value));
    }

    private byte[] NextBytes(int count)
    {
        byte[] bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }

    private string NextString() => string.Concat(random.GetItems<string>(["a", "\"", "\\", "\n", "\0", "é", "€", "😀"], random.Next(6)));

    private string NextName() => $"n{random.Next(2)}.T{_count++}";

    private string NextRecord(int depth, out string name)
    {
        name = NextName();
        string record = AvroText.Record(AvroText.Repeat(random.Next(1, 5), i => $"{{'name':'f{i}','type':{NextField(depth - 1)}}}"), name);
        _names.Add(name);
        return record;
    }

    private string NextField(int depth)
    {
        if (random.Next(3) > 0)
        {
            return NextType(depth, []);
        }

        HashSet<string> taken = [];
        return $"[{AvroText.Repeat(random.Next(1, 4), _ => NextType(depth, taken))}]";
    }

    // Apache.Avro cannot tell every pair of branches apart by a value's class, so a union has at most one of bytes and array.
    private string NextType(int depth, HashSet<string> taken)
    {
        int choice = random.Next(depth > 0 ? 14 : 11);
        string name = choice switch
        {
            6 or 11 => "sequence",
            < 8 => Primitives[choice],
            10 when _names.Count > 0 => _names[random.Next(_names.Count)],
            12 => "map",
            _ => NextName(),
        };
        if (!taken.Add(name))
        {
            return NextType(depth, taken);
        }

        switch (choice)
        {
            case < 8:
                return $"'{Primitives[choice]}'";
            case 10 when _names.Contains(name):
                return $"'{name}'";
            case 8 or 10:
                return $"{{'type':'enum','name':'{name}','symbols':['A','B','C']}}";
            case 9:
                return $"{{'type':'fixed','name':'{name}','size':{random.Next(1, 5)}}}";
            case 11:
                return $"{{'type':'array','items':{NextField(depth - 1)}}}";
            case 12:
                return $"{{'type':'map','values':{NextField(depth - 1)}}}";
            default:
                string record = NextRecord(depth, out name);
                taken.Add(name);
                return record;
        }
    }
}
