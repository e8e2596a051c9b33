namespace Compat.Testing.Records;

/// <summary>A topic's records at the first check, to determine whether a group has read them.</summary>
internal sealed class TopicContent(TestKafka kafka, string topic)
{
    private readonly TopicReader _reader = new(kafka, topic);
    private readonly List<KafkaRecord> _records = [];
    private long[]? _ends;

    /// <summary>The name of the topic.</summary>
    public string Topic => topic;

    /// <summary>Whether a group with these committed offsets has no record of it left to read.</summary>
    /// <param name="committed">The committed offset of a partition; null for none.</param>
    public async Task<bool> IsReadAsync(Func<int, long?> committed)
    {
        if (kafka.LogsOf(topic) is not { } logs)
        {
            // During an election, the end offsets are unknown.
            return false;
        }

        // The log end covers all acknowledged records, even if a new leader's high watermark is still lower.
        _ends ??= [.. logs.Select(log => log.LogEndOffset)];
        long[] readable = [.. logs.Select(log => log.LastStableOffset)];
        _records.AddRange(await _reader.ReadAsync());
        return _ends.Index().All(end => committed(end.Index) >= end.Item || (readable[end.Index] >= end.Item && !HasRecord(end.Index, committed(end.Index) ?? 0, end.Item)));
    }

    /// <inheritdoc/>
    public override string ToString() => _ends is null ? $"{topic} (it does not exist or has no leader)" : $"{topic} (its partitions end at {string.Join(", ", _ends)})";

    // Transaction markers do not count, because an application commits the offset after its last record.
    private bool HasRecord(int partition, long from, long to) =>
        _records.Exists(record => record.Partition == partition && record.Offset >= from && record.Offset < to);
}
