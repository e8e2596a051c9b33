using Compat.Client.Producing;
using Compat.Operations.Sending;

namespace Compat.Tools.Producing;

/// <summary>Gives the tombstones of a file or pipe the partitions that hold their keys. It blocks while it reads the topic.</summary>
internal sealed class FileTombstones(RecordSender sender, TimeProvider time, Action<long, string> warn)
{
    private readonly KeyPartitions _keys = new();
    private bool _knowsKeys;
    private bool _hasSearched;
    private bool _hasWarned;

    /// <summary>Takes a record of a file's check. The values of a deleted key then go to the partition of its tombstone.</summary>
    public void Expect(in ProducerRecord record)
    {
        if (record is { Partition: null, Value: null, Key: { } key })
        {
            _keys.Want(key.Span);
            _knowsKeys = true;
        }
    }

    public ProducerRecord Place(ProducerRecord record, long line, CancellationToken cancellation)
    {
        if (record is { Partition: null, Key: { } key } && (_knowsKeys || record.Value is null))
        {
            SearchOnce(cancellation);
            if (!_hasWarned && record.Value is null && _keys.Warning(key.Span) is { } warning)
            {
                _hasWarned = true;
                warn(line, warning);
            }

            record = record with { Partition = _keys.PartitionOf(key.Span) };
        }

        if (_hasSearched && !_knowsKeys)
        {
            _keys.NoteSent(record);
        }

        return record;
    }

    private void SearchOnce(CancellationToken cancellation)
    {
        if (_hasSearched)
        {
            return;
        }

        // The search must see the values that a pipe had before its first tombstone.
        sender.FlushAsync().GetAwaiter().GetResult();
        _keys.SearchAsync(sender.Client, sender.Topic, time, cancellation).GetAwaiter().GetResult();
        _hasSearched = true;
    }
}
