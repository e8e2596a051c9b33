using System.Text.Json;
using Compat.Operations.States;
using Compat.Schemas.Registry;
using Compat.Schemas.Registry.Merging;
using Compat.Wire.Records;

namespace Compat.Seeding.Tests.States;

/// <summary>Records of <c>_schemas</c>, and states that have them.</summary>
internal static class SchemaRecords
{
    public static RegistryRecord Schema(string subject, int version, int id, string name, string? uses = null)
    {
        object[] references = uses is null ? [] : [new { name = uses, subject = uses, version = 1 }];
        string schema = $$"""{"type":"fixed","name":"{{name}}","size":1}""";
        return Of(new { keytype = "SCHEMA", subject, version, magic = 1 }, new { subject, version, id, references, schema });
    }

    public static RegistryRecord Config(string? subject, string compatibilityLevel) =>
        Of(new { keytype = "CONFIG", subject, magic = 0 }, new { compatibilityLevel });

    public static SchemaSet SetOf(params RegistryRecord[] records)
    {
        var set = new SchemaSet();
        Array.ForEach(records, set.Apply);
        return set;
    }

    /// <summary>Writes a state with an empty topic and some schemas, and returns its path.</summary>
    public static string WriteState(string folder, string topic, params RegistryRecord[] records)
    {
        using var builder = new RecordBatchBuilder();
        Array.ForEach(records, record => builder.Append(1, record.Key, record.Value));
        byte[] batch = builder.Build();
        var partition = new SavedPartition { End = records.Length, Segments = { new SavedSegment(0, batch.Length, Read) } };
        var state = new SavedState();
        state.Topics.Add(new SavedTopic("_schemas", 3) { Partitions = { partition }, Settings = { ["cleanup.policy"] = "compact" } });
        state.Topics.Add(new SavedTopic(topic, 1) { Partitions = { new SavedPartition() } });
        string path = Path.Combine(folder, $"{topic}.tar");
        StateWriter.WriteFile(state, path, 0, TestContext.Current.CancellationToken);
        return path;

        int Read(Span<byte> destination, long position)
        {
            int count = Math.Min(destination.Length, batch.Length - (int)position);
            batch.AsSpan((int)position, count).CopyTo(destination);
            return count;
        }
    }

    private static RegistryRecord Of(object key, object value) =>
        new(JsonSerializer.SerializeToUtf8Bytes(key), JsonSerializer.SerializeToUtf8Bytes(value));
}
