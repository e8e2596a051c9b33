using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Operations.Records;

namespace Compat.Operations.Sending;

/// <summary>
/// Warns if a write sets one key of a compacted topic while another partition holds that key. It never changes a record's partition.
/// </summary>
/// <param name="topic">The topic.</param>
/// <param name="partitioner">The user's partitioner, or null.</param>
/// <param name="isCompacted">Is asked only if the write has one key and the topic has several partitions.</param>
public sealed class SingleKeyCheck(string topic, KeyPartitioner? partitioner, Func<CancellationToken, Task<bool>> isCompacted)
{
    private byte[]? _key;
    private int? _partition;
    private long _line;
    private bool _isRuledOut;

    /// <summary>Takes a record of the first pass.</summary>
    public void Add(RecordLine record)
    {
        if (_isRuledOut || record is not { Value.IsNull: false, Key.Bytes: { } key })
        {
            _isRuledOut = true;
            return;
        }

        if (_key is not null)
        {
            _isRuledOut = record.Partition != _partition || !key.Span.SequenceEqual(_key);
            return;
        }

        _key = key.ToArray();
        _partition = record.Partition;
        _line = record.Line;
    }

    /// <summary>Ends the first pass, and searches the topic for the key.</summary>
    public async Task CompleteAsync(KafkaClient client, TimeProvider time, WriteWarnings warnings, CancellationToken cancellation)
    {
        if (_isRuledOut || _key is null)
        {
            return;
        }

        var keys = new KeyPartitions { Precondition = isCompacted };
        keys.Want(_key);
        await keys.SearchAsync(client, topic, time, cancellation);
        var record = new ProducerRecord(topic, _key, Value: null) { Partition = _partition, Partitioner = partitioner };
        if (keys.WarningForValue(record, warnings.Spell) is { } warning)
        {
            warnings.Add(_line, warning);
        }
    }
}
