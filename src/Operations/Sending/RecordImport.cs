using Compat.Client.Cluster;
using Compat.Client.Producing;

namespace Compat.Operations.Sending;

/// <summary>What an import has sent.</summary>
/// <param name="Tally">The counts, and the error that ended it.</param>
/// <param name="First">The deliveries of the first <see cref="RecordImport.MaxListed"/> records, if none has failed.</param>
public sealed record ImportResult(DeliveryTally Tally, IReadOnlyList<Delivery> First);

/// <summary>Sends the records of a completed <see cref="WritePlan"/> with a producer of its own. It blocks.</summary>
public static class RecordImport
{
    /// <summary>The limit of <see cref="ImportResult.First"/>.</summary>
    public const int MaxListed = 1000;

    private const int BufferBytes = 4 << 20;

    /// <summary>
    /// A person waits for a few records, and wants to see the reason soon. An import may have to outlast a change of leader.
    /// </summary>
    private const int FewTimeoutSeconds = 3;

    private const int ManyTimeoutSeconds = 30;

    /// <summary>Sends the records until one fails. It cannot be cancelled, because half an import is worse than a whole one.</summary>
    public static ImportResult Apply(KafkaClient client, string topic, WritePlan plan, IEnumerable<ProducerRecord> records)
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
            Send(producer, records, tally, first);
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

    private static void Send(Producer producer, IEnumerable<ProducerRecord> records, DeliveryTally tally, Delivery[] first)
    {
        Action<Delivery> count = tally.Add;
        long sent = 0;
        foreach (ProducerRecord record in records)
        {
            if (tally.Error is not null)
            {
                break;
            }

            Action<Delivery> onDelivered = sent < first.Length ? CountAndList(sent) : count;
            Wait(producer.SendAsync(record, onDelivered).AsTask());
            sent++;
        }

        Wait(producer.FlushAsync());

        Action<Delivery> CountAndList(long index) => delivery =>
        {
            first[index] = delivery;
            tally.Add(delivery);
        };
    }
}
