namespace Compat.Testing.Records;

/// <summary>The part of a topic that a read or an assertion covers.</summary>
internal sealed record TopicRange(string Topic)
{
    /// <summary>The only partition; null for all.</summary>
    public int? Partition { get; init; }

    /// <summary>The first offset of each partition. Further partitions start at their beginning.</summary>
    public IReadOnlyList<long> From { get; init; } = [];

    /// <summary>The offset after the last one of each partition; null for no end.</summary>
    public IReadOnlyList<long>? Until { get; init; }

    /// <summary>The records of one partition between two offsets.</summary>
    public static TopicRange Of(string topic, int partition, long from, long until) =>
        new(topic) { Partition = partition, From = [.. new long[partition], from], Until = [.. new long[partition], until] };

    public bool Includes(KafkaRecord record) =>
        record.Topic == Topic && Includes(record.Partition) && record.Offset >= StartOf(record.Partition) && record.Offset < EndOf(record.Partition);

    public bool Includes(int partition) => (Partition ?? partition) == partition;

    public long StartOf(int partition) => From.ElementAtOrDefault(partition);

    public long EndOf(int partition) => Until?.ElementAtOrDefault(partition) ?? long.MaxValue;

    public override string ToString() =>
        (Partition is { } partition ? $"{Topic}-{partition}" : Topic) + (From.Count == 0 ? "" : $" (from offset {string.Join(", ", From)})");
}
