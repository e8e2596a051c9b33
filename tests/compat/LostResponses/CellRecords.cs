using System.Globalization;
using System.Text;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Client.Reading;
using Compat.Cluster.Tests.Histories.Transactions;
using Compat.Wire;
using Compat.Wire.Messages;
using ConsumedRecord = Compat.Clients.Tests.Drivers.ConsumedRecord;

namespace Compat.Clients.Tests.LostResponses;

/// <summary>The history of a cell's topic. Values are unique numbers, and a write without a transaction counts as a transaction of one record.</summary>
internal sealed class CellRecords
{
    // A former leader would answer later versions as a follower, without the latest records.
    private const short LastLeaderOnlyFetch = 10;
    private const sbyte ReadCommitted = 1;

    // The values of the history start at 1.
    private const string Filler = "0";

    private readonly TransactionHistory _history = new();
    private readonly ObservedWriter _writer;
    private readonly TableCluster _cluster;
    private readonly string _topic;
    private long _lastValue;

    public CellRecords(TableCluster cluster, string topic)
    {
        _cluster = cluster;
        _topic = topic;
        _writer = _history.NewWriter();
    }

    /// <summary>The partitions of one round of records: each partition twice.</summary>
    public static int[] Round { get; } = [.. Enumerable.Range(0, 2 * TableCluster.Partitions).Select(index => index % TableCluster.Partitions)];

    public ObservedTransaction Begin() => _writer.Begin();

    /// <summary>Notes a record that is about to be sent, and returns its value.</summary>
    public string Add(ObservedTransaction transaction, int partition)
    {
        _lastValue++;
        transaction.Write(NameOf(partition), _lastValue);
        return $"{_lastValue}";
    }

    /// <summary>Notes the offset that a client reported for a record. Rebalances repeat and skip records, so each report stands alone.</summary>
    public void NoteOffset(int partition, long offset, string value) => _history.NewReader(isCommitted: true).Read(NameOf(partition), offset, NumberOf(value));

    /// <summary>A producer of the test, which meets no faults.</summary>
    public Producer CreateProducer(string? transactionalId = null)
    {
        Dictionary<string, string> settings = transactionalId is null ? [] : new()
        {
            ["transactional.id"] = transactionalId,
            ["transaction.timeout.ms"] = $"{CellTimeouts.LongTransactionMs}",
        };
        return new Producer(_cluster.Admin, ProducerOptions.From(new ClientSettings(settings)));
    }

    /// <summary>Writes a round of records, each padded to a size, and returns their values. Each has its own key, so compaction keeps it.</summary>
    public async Task<string[]> WriteRoundAsync(Producer producer, ObservedTransaction transaction, int size = 0)
    {
        string[] values = [.. Round.Select(partition => Add(transaction, partition))];
        foreach ((int partition, string value) in Round.Zip(values))
        {
            byte[] key = Encoding.ASCII.GetBytes(value);
            await producer.SendAsync(new ProducerRecord(_topic, key, Encoding.ASCII.GetBytes(value.PadRight(size, '.'))) { Partition = partition });
        }

        await producer.FlushAsync();
        return values;
    }

    /// <summary>Writes such a round without a transaction.</summary>
    public async Task<string[]> WriteRoundAsync(int size = 0)
    {
        await using Producer producer = CreateProducer();
        ObservedTransaction writes = Begin();
        writes.Committing();
        string[] values = await WriteRoundAsync(producer, writes, size);
        writes.Committed();
        return values;
    }

    /// <summary>Writes one record to each partition, outside the history. It has no key, so compaction removes it.</summary>
    public async Task WriteFillersAsync(TimeSpan age = default)
    {
        long timestamp = (TimeProvider.System.GetUtcNow() - age).ToUnixTimeMilliseconds();
        await using Producer producer = CreateProducer();
        for (int partition = 0; partition < TableCluster.Partitions; partition++)
        {
            await producer.SendAsync(new ProducerRecord(_topic, null, Encoding.ASCII.GetBytes(Filler)) { Partition = partition, Timestamp = timestamp });
        }

        await producer.FlushAsync();
    }

    /// <summary>Whether an empty batch is all that a reader of committed records finds in each partition.</summary>
    public async Task<bool> AreEmptiedAsync() => (await FetchAllAsync()).All(fetched => fetched.Batches is [{ RecordCount: 0 }]);

    /// <summary>Whether no partition has an open transaction.</summary>
    public async Task<bool> AreDecidedAsync() => (await FetchAllAsync()).All(fetched => fetched.LastStableOffset == fetched.HighWatermark);

    /// <summary>Compares the log with all acknowledgements and deliveries, and returns the anomalies.</summary>
    public async Task<IEnumerable<string>> CheckAsync(IEnumerable<ConsumedRecord> consumed)
    {
        foreach (ConsumedRecord record in consumed)
        {
            NoteOffset(record.Partition, record.Offset, record.Text);
        }

        foreach (FetchedRecords fetched in await FetchAllAsync())
        {
            Assert.Equal(fetched.LastStableOffset, fetched.NextOffset);
            foreach (Wire.Records.Record record in fetched)
            {
                _history.Last.Read(NameOf(fetched.Partition.Partition), record.Offset, NumberOf(Encoding.ASCII.GetString(record.Value)));
            }
        }

        return TransactionChecker.Check(_history).Select(anomaly => anomaly.ToString());
    }

    private static string NameOf(int partition) => $"partition {partition}";

    private static long NumberOf(string value) => long.Parse(value.TrimEnd('.'), CultureInfo.InvariantCulture);

    private static FetchResponse.PartitionData DataOf(FetchResponse response) => response.Responses.Single().Partitions.Single();

    private Task<FetchedRecords[]> FetchAllAsync() => Task.WhenAll(Enumerable.Range(0, TableCluster.Partitions).Select(FetchAsync));

    private async Task<FetchedRecords> FetchAsync(int index)
    {
        TopicPartition partition = new(_topic, index);
        FetchRequest request = new()
        {
            IsolationLevel = ReadCommitted,
            Topics = [new() { Topic = _topic, Partitions = [new() { Partition = index, PartitionMaxBytes = int.MaxValue }] }],
        };
        FetchResponse response = await _cluster.Admin.SendAsync(
            new Destination.Leader(partition), _cluster.Admin.Request(request, maxVersion: LastLeaderOnlyFetch), each => DataOf(each).ErrorCode);
        Assert.Equal(ErrorCode.None, DataOf(response).ErrorCode);
        return new FetchedRecords(partition, 0, DataOf(response));
    }
}
