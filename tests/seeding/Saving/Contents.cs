using System.Text;
using Compat.Operations.States;
using Compat.Wire.Records;

namespace Compat.Seeding.Tests.Saving;

/// <summary>The records of a broker or a file. Each is <c>topic/value</c>, and they are in order within a topic.</summary>
internal sealed record Contents(string Text)
{
    public static Contents Empty { get; } = new("");

    private string[] Records => Text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Reads a state file; null if there is none.</summary>
    public static Contents? OfFile(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        Contents contents = Empty;
        StateReader.Check(() => File.OpenRead(path)).Load(Add, nowMs: 0);
        return contents;

        void Add(SavedTopic topic, int partition, Memory<byte> batches)
        {
            while (!batches.IsEmpty)
            {
                int size = (int)RecordBatchHeader.Read(batches.Span).SizeInBytes;
                contents = contents.With(topic.Name, new RecordBatch(batches[..size]));
                batches = batches[size..];
            }
        }
    }

    public Contents With(string topic, string value) => Of([.. Records, $"{topic}/{value}"]);

    public Contents With(string topic, RecordBatch batch)
    {
        Contents contents = this;
        foreach (Wire.Records.Record record in batch.Records())
        {
            contents = contents.With(topic, Encoding.UTF8.GetString(record.Value).TrimEnd());
        }

        return contents;
    }

    public Contents WithMissingTopicsOf(Contents other) =>
        Of([.. Records, .. other.Records.Where(record => !Records.Select(TopicOf).Contains(TopicOf(record)))]);

    public override string ToString() => $"[{Text}]";

    private static Contents Of(string[] records) => new(string.Join(' ', records.OrderBy(TopicOf, StringComparer.Ordinal)));

    private static string TopicOf(string record) => record.Split('/')[0];
}
