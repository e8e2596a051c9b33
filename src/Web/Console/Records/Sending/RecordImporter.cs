using Compat.Brokers.Clients;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Operations.Records;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;
using Compat.Wire;

namespace Compat.Web.Console.Records.Sending;

/// <summary>
/// Sends the records of a request. It reads them twice, first to check them all and then to send them, so a bad one stops the request before it has any
/// effect, and memory does not grow with their number.
/// </summary>
/// <param name="call">The request.</param>
/// <param name="topic">The topic.</param>
/// <param name="forEach">Passes each record to an action.</param>
internal sealed class RecordImporter(ConsoleCall call, string topic, Action<Action<RecordLine>> forEach)
{
    private const int MaxListed = 1000;
    private const int BufferBytes = 4 << 20;

    /// <summary>A person waits for a few records, and wants to see the reason soon. An import may have to outlast a change of leader.</summary>
    private const int FewTimeoutSeconds = 3;

    private const int ManyTimeoutSeconds = 30;

    private readonly SendPlan _plan = new(call, topic);
    private readonly SchemaEncoder _encoder = new(new CallSchemas(call), topic);
    private readonly bool _keepsPartitions = call.Flag("keepPartitions", fallback: true);
    private readonly bool _keepsTimestamps = call.Flag("keepTimestamps", fallback: true);

    // Pairs of a partition and an offset.
    private long[] _places = [];
    private long _delivered;
    private KafkaException? _error;

    public async Task SendAsync()
    {
        await Worker.Run(() => forEach(Check));
        if (_plan.Count + _plan.Skipped == 0)
        {
            throw ConsoleException.BadRequest("""The body has no record. One looks like {"key":"42","value":"hello"}.""");
        }

        if (!call.DryRun)
        {
            await Worker.Run(Produce);
        }

        await call.ReplyPlanAsync(_plan.Sentence, _plan.Command(call.Bootstrap), json =>
        {
            json.WriteString("topic", topic);
            json.WriteNumber("count", _plan.Count);
            json.WriteNumber("skipped", _plan.Skipped);
            if (!call.DryRun)
            {
                json.WriteStartArray("records");
                for (int index = 0; index < _places.Length; index += 2)
                {
                    json.WriteStartObject();
                    json.WriteNumber("partition", _places[index]);
                    json.WriteNumber("offset", _places[index + 1]);
                    json.WriteEndObject();
                }

                json.WriteEndArray();
            }
        });
    }

    private static void Wait(Task task) => task.GetAwaiter().GetResult();

    private bool Prepare(RecordLine record)
    {
        if (!record.IsVoid)
        {
            (record.Partition, record.Timestamp) = (_keepsPartitions ? record.Partition : null, _keepsTimestamps ? record.Timestamp : null);
            _encoder.Encode(record, isKey: true);
            _encoder.Encode(record, isKey: false);
        }

        return !record.IsVoid;
    }

    private void Check(RecordLine record)
    {
        call.Aborted.ThrowIfCancellationRequested();
        if (Prepare(record))
        {
            _plan.Add(record);
        }
        else
        {
            _plan.Skipped++;
        }
    }

    /// <summary>It goes on if the client leaves, because half an import is worse than a whole one.</summary>
    private void Produce()
    {
        KafkaClient client = call.Client;
        try
        {
            Wait(_plan.CreatesTopic ? client.CreateTopicAsync(topic, _plan.Partitions) : Task.CompletedTask);
        }
        catch (KafkaException e) when (e.Error == ErrorCode.TopicAlreadyExists)
        {
            // Another request was quicker.
        }

        client.Metadata.Invalidate(topic);
        var producer = new Producer(client, new ProducerOptions
        {
            CreatesTopics = false,
            BufferBytes = BufferBytes + (4 * _plan.LargestBytes),
            DeliveryTimeout = TimeSpan.FromSeconds(_plan.Count <= MaxListed ? FewTimeoutSeconds : ManyTimeoutSeconds),
        });
        _places = new long[2 * Math.Min(_plan.Count, MaxListed)];
        long count = 0;
        try
        {
            forEach(record =>
            {
                if (_error is null && Prepare(record))
                {
                    long index = count++;
                    Wait(producer.SendAsync(record.ToRecord(topic), index < MaxListed ? delivery => OnDelivered(delivery, index) : OnDelivered).AsTask());
                }
            });
            Wait(producer.FlushAsync());
        }
        catch (KafkaException e)
        {
            _error ??= e;
        }
        finally
        {
            Wait(producer.DisposeAsync().AsTask());
        }

        if (_error is { } error)
        {
            string? setting = error.Error is ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend ? "min.insync.replicas" : null;
            throw ConsoleException.Of(error.Error, $"{error.Message.TrimEnd('.')}. The broker has acknowledged {_delivered} of {Wording.Count(_plan.Count, "record")}.", setting);
        }
    }

    private void OnDelivered(Delivery delivery, long index)
    {
        (_places[2 * index], _places[(2 * index) + 1]) = (delivery.Partition.Partition, delivery.Offset);
        OnDelivered(delivery);
    }

    private void OnDelivered(Delivery delivery)
    {
        _error ??= delivery.Error;
        Interlocked.Add(ref _delivered, delivery.Error is null ? 1 : 0);
    }
}
