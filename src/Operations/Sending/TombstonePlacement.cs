using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Operations.Records;

namespace Compat.Operations.Sending;

/// <summary>Gives the tombstones of a write the partitions that hold their keys. It blocks while it reads the topic.</summary>
public sealed class TombstonePlacement(
    KafkaClient client, string topic, TimeProvider time, WriteWarnings warnings, CancellationToken cancellation)
{
    private readonly KeyPartitions _keys = new();
    private long? _firstExpected;
    private bool _hasSearched;

    /// <summary>Waits for the sent records, because the search must see the values that a pipe had before its first tombstone.</summary>
    public Func<Task>? Flush { get; init; }

    /// <summary>The partitioner of all other records, if the user has chosen one.</summary>
    public KeyPartitioner? Partitioner
    {
        get => _keys.Fallback;
        init => _keys = new KeyPartitions { Fallback = value };
    }

    /// <summary>Whether a tombstone may miss its key.</summary>
    public bool HasWarned { get; private set; }

    /// <summary>Takes a record of the first pass. The values of a deleted key then go to the partition of its tombstone.</summary>
    public void Expect(RecordLine record)
    {
        if (record is { Partition: null, Value.IsNull: true, Key.Bytes: { } key })
        {
            _keys.Want(key.Span);
            _firstExpected ??= record.Line;
        }
    }

    /// <summary>Ends the first pass, and searches for the expected keys.</summary>
    public void Complete()
    {
        if (_firstExpected is { } line)
        {
            SearchOnce();
            Warn(line, _keys.FirstWarning());
        }
    }

    /// <summary>The record for a producer. Without a first pass, the first tombstone starts a search for all keys.</summary>
    public ProducerRecord Place(RecordLine line)
    {
        ProducerRecord record = line.ToRecord(topic) with { Partitioner = Partitioner };
        if (record is { Partition: null, Key: { } key } && (_firstExpected is not null || record.Value is null))
        {
            SearchOnce();
            Warn(line.Line, record.Value is null ? _keys.Warning(key.Span) : null);
            record = record with { Partition = _keys.PartitionOf(key.Span) };
        }

        if (_hasSearched && _firstExpected is null)
        {
            _keys.NoteSent(record);
        }

        return record;
    }

    private void Warn(long line, string? warning)
    {
        if (!HasWarned && warning is not null)
        {
            HasWarned = true;
            warnings.Add(line, warning);
        }
    }

    private void SearchOnce()
    {
        if (_hasSearched)
        {
            return;
        }

        Flush?.Invoke().GetAwaiter().GetResult();
        _keys.SearchAsync(client, topic, time, cancellation).GetAwaiter().GetResult();
        _hasSearched = true;
    }
}
