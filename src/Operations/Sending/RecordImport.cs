using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Operations.Records;

namespace Compat.Operations.Sending;

/// <summary>What an import would send.</summary>
/// <param name="Count">The records to send.</param>
/// <param name="Skipped">The aborted records and transaction markers, which are left out.</param>
/// <param name="LargestBytes">The size of a batch with only the largest record.</param>
public sealed record ImportPlan(long Count, long Skipped, long LargestBytes);

/// <summary>What an import has sent.</summary>
/// <param name="Tally">The counts, and the error that ended it.</param>
/// <param name="First">The deliveries of the first <see cref="RecordImport.MaxListed"/> records, if none has failed.</param>
public sealed record ImportResult(DeliveryTally Tally, IReadOnlyList<Delivery> First);

/// <summary>
/// Sends records to a topic. It reads them twice, to check and to send them. So a bad one stops it before it has any effect, and memory
/// does not grow with their number. Both steps block, as reading and encoding do.
/// </summary>
/// <param name="topic">The topic, which must exist when the records are sent.</param>
/// <param name="read">Reads the records from their start, as new objects.</param>
/// <param name="encoder">Encodes those that name a schema.</param>
public sealed class RecordImport(string topic, Func<IEnumerable<RecordLine>> read, RecordEncoder encoder)
{
    /// <summary>The limit of <see cref="ImportResult.First"/>.</summary>
    public const int MaxListed = 1000;

    private const int BufferBytes = 4 << 20;

    /// <summary>
    /// A person waits for a few records, and wants to see the reason soon. An import may have to outlast a change of leader.
    /// </summary>
    private const int FewTimeoutSeconds = 3;

    private const int ManyTimeoutSeconds = 30;

    private readonly KeyPartitions _keys = new();
    private bool _hasTombstonesToPlace;
    private bool _hasSearched;

    /// <summary>Whether records go to the partitions that they name. Otherwise their keys choose.</summary>
    public bool KeepsPartitions { get; init; } = true;

    /// <summary>Whether records keep their timestamps. Otherwise they get the current time.</summary>
    public bool KeepsTimestamps { get; init; } = true;

    /// <summary>Encodes all records and passes each to the caller's check, which throws to refuse it.</summary>
    /// <exception cref="LineException">A record is malformed, or does not fit its schema.</exception>
    public ImportPlan Plan(Action<RecordLine> check, CancellationToken cancellation)
    {
        long count = 0;
        long skipped = 0;
        long largestBytes = 0;
        foreach (RecordLine record in read())
        {
            cancellation.ThrowIfCancellationRequested();
            if (record.IsVoid)
            {
                skipped++;
                continue;
            }

            Prepare(record);
            check(record);
            NoteTombstone(record);
            count++;
            largestBytes = Math.Max(largestBytes, record.BatchSize());
        }

        return new ImportPlan(count, skipped, largestBytes);
    }

    /// <summary>
    /// After <see cref="Plan"/>, finds the partitions of the tombstones' keys, and returns the first warning. The import's values
    /// for those keys go there too, so that they stay in order with their tombstones.
    /// </summary>
    public string? PlaceTombstones(KafkaClient client, TimeProvider time, CancellationToken cancellation)
    {
        if (!_hasTombstonesToPlace)
        {
            return null;
        }

        Wait(_keys.SearchAsync(client, topic, time, cancellation));
        string? warning = null;
        foreach (RecordLine record in read().Where(record => !record.IsVoid))
        {
            Prepare(record);
            if (record is { Partition: null, Value.Bytes: null, Key.Bytes: { } key })
            {
                warning ??= _keys.Warning(key.Span);
            }
        }

        _hasSearched = true;
        return warning;
    }

    /// <summary>Sends the records until one fails. It cannot be cancelled, because half an import is worse than a whole one.</summary>
    public ImportResult Apply(KafkaClient client, ImportPlan plan)
    {
        client.Metadata.Invalidate(topic);
        var producer = new Producer(client, new ProducerOptions
        {
            CreatesTopics = false,
            BufferBytes = BufferBytes + (4 * plan.LargestBytes),
            DeliveryTimeout = TimeSpan.FromSeconds(plan.Count <= MaxListed ? FewTimeoutSeconds : ManyTimeoutSeconds),
        });
        var tally = new DeliveryTally();
        var first = new Delivery[Math.Min(plan.Count, MaxListed)];
        try
        {
            Send(producer, tally, first);
        }
        catch (KafkaException e)
        {
            tally.Fail(e);
        }
        finally
        {
            Wait(producer.DisposeAsync().AsTask());
        }

        return new ImportResult(tally, first);
    }

    private static void Wait(Task task) => task.GetAwaiter().GetResult();

    private void Send(Producer producer, DeliveryTally tally, Delivery[] first)
    {
        Action<Delivery> count = tally.Add;
        long sent = 0;
        foreach (RecordLine record in read().Where(record => !record.IsVoid))
        {
            if (tally.Error is not null)
            {
                break;
            }

            Prepare(record);
            Action<Delivery> onDelivered = sent < first.Length ? CountAndList(sent) : count;
            Wait(producer.SendAsync(record.ToRecord(topic), onDelivered).AsTask());
            sent++;
        }

        Wait(producer.FlushAsync());

        Action<Delivery> CountAndList(long index) => delivery =>
        {
            first[index] = delivery;
            tally.Add(delivery);
        };
    }

    private void NoteTombstone(RecordLine record)
    {
        if (record is { Partition: null, Value.Bytes: null, Key.Bytes: { } key })
        {
            _keys.Want(key.Span);
            _hasTombstonesToPlace = true;
        }
    }

    private void Prepare(RecordLine record)
    {
        if (!KeepsPartitions)
        {
            record.Partition = null;
        }

        if (!KeepsTimestamps)
        {
            record.Timestamp = null;
        }

        encoder.Encode(record);
        if (_hasSearched && record.Key.Bytes is { } key)
        {
            record.Partition ??= _keys.PartitionOf(key.Span);
        }
    }
}
