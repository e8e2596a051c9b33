using System.Globalization;
using System.Text;
using Compat.Simulation.Clients;
using Compat.Simulation.Clients.Transactions;
using Compat.Simulation.PowerCuts;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Simulation.Damage.Witnesses;

/// <summary>Writes records, tombstones and transactions to one partition and deletes records, one request at a time.</summary>
/// <param name="context">The run.</param>
/// <param name="application">The client.</param>
/// <param name="ledger">Gets what is sent and confirmed.</param>
/// <param name="isSuccess">Judges the error code of a request.</param>
internal sealed class RecordWriter(SimulationContext context, Application application, Ledger ledger, Func<ErrorCode, string, bool> isSuccess)
{
    private const int TransactionTimeoutMs = 600_000;
    private const int RequestTimeoutMs = 3_000;
    private const int MostRecords = 3;
    private const int LongestOpenMs = 300;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private TransactionalProducer? _producer;

    private TopicPartition Partition => ledger.Partition;

    private ClusterClient Client => application.Client;

    private Random Random => Client.Random;

    public Task ChangeAsync() => Random.Next(5) switch
    {
        _ when ledger.IsIdle => DeleteAsync(),
        0 when ledger.IsTrimmed => DeleteAsync(),
        0 or 1 or 2 => WriteAsync(),
        _ => TransactAsync(),
    };

    private static (byte[]? Key, byte[]? Value) Encode(SentRecord record) =>
        (record.Key == "" ? null : Encoding.ASCII.GetBytes(record.Key), record.Value is null ? null : Encoding.ASCII.GetBytes(record.Value));

    // Without sequence numbers, a producer outlives every loss.
    private async Task WriteAsync()
    {
        SentRecord[] records = NextRecords(transaction: null);
        int attempts = 0;
        ProduceResponse produced = await application.AskAsync(
            Partition, NextAttempt, response => isSuccess(response.Responses[0].PartitionResponses[0].ErrorCode, $"Produce to {Partition}"));
        Acknowledge(records, produced.Responses[0].PartitionResponses[0].BaseOffset);

        ProduceRequest NextAttempt()
        {
            attempts++;
            using var builder = new RecordBatchBuilder { Compression = ClientCompression.Next(context.Choices, Random) };
            foreach (SentRecord record in records)
            {
                record.MayRepeat |= attempts > 1;
                (byte[]? key, byte[]? value) = Encode(record);
                builder.Append(Client.Clock.GetUtcNow().ToUnixTimeMilliseconds(), key, value);
            }

            return new ProduceRequest
            {
                Acks = -1,
                TimeoutMs = RequestTimeoutMs,
                TopicData = [new() { TopicId = Client.TopicId(Partition.Topic), PartitionData = [new() { Index = Partition.Partition, Records = builder.Build() }] }],
            };
        }
    }

    private async Task TransactAsync()
    {
        TransactionalProducer producer = _producer ?? await InitAsync();
        var transaction = new SentTransaction();
        ErrorCode error = await WriteAsync(producer, transaction);
        if (error == ErrorCode.None && Random.Next(2) == 0)
        {
            await WriteAsync();
            error = await WriteAsync(producer, transaction);
        }

        if (error == ErrorCode.None)
        {
            await Client.PauseAsync(0, Random.Next(2) * LongestOpenMs);
            error = await EndAsync(producer, transaction, isCommit: Random.Next(2) == 0);
        }

        if (error != ErrorCode.None)
        {
            Witness.Require(ledger.HasLoss || producer.MayBeFenced, $"a transaction in {Partition} failed with {error}");

            // The next producer ends the transaction.
            await InitAsync();
        }
    }

    /// <summary>Begins a new producer, which ends the transaction of the former one.</summary>
    public async Task<TransactionalProducer> InitAsync() =>
        _producer = await application.InitAsync($"writer-of-{Partition}", isNewProtocol: Random.Next(2) == 0, TransactionTimeoutMs);

    private async Task<ErrorCode> WriteAsync(TransactionalProducer producer, SentTransaction transaction)
    {
        SentRecord[] records = NextRecords(transaction);
        ErrorCode error = await producer.WriteKeyedAsync(Partition.Topic, Partition.Partition, [.. records.Select(Encode)], Patience);
        if (error == ErrorCode.None && producer.WrittenOffset >= 0)
        {
            Acknowledge(records, producer.WrittenOffset);
        }

        return error;
    }

    private async Task<ErrorCode> EndAsync(TransactionalProducer producer, SentTransaction transaction, bool isCommit)
    {
        transaction.IsCommitted = isCommit ? null : false;
        (ErrorCode error, _) = await producer.EndAsync(isCommit);
        if (error == ErrorCode.None)
        {
            transaction.IsCommitted = isCommit;
            transaction.EndedAt = context.Timeline.Elapsed;
        }

        return error;
    }

    // The offset often lies within a batch, where only a checkpoint knows it. It may be beyond the end after a loss.
    private async Task DeleteAsync()
    {
        long kept = ledger.End - ledger.ConfirmedStart;
        if (kept <= 0)
        {
            return;
        }

        long offset = ledger.ConfirmedStart + 1 + Random.NextInt64(ledger.IsIdle ? 1 + (kept / 4) : kept);
        ledger.RequestedStart = Math.Max(ledger.RequestedStart, offset);
        var request = new DeleteRecordsRequest
        {
            TimeoutMs = RequestTimeoutMs,
            Topics = [new() { Name = Partition.Topic, Partitions = [new() { PartitionIndex = Partition.Partition, Offset = offset }] }],
        };
        DeleteRecordsResponse deleted = await application.AskAsync(
            Partition, () => request, response => ErrorOf(response) == ErrorCode.OffsetOutOfRange || isSuccess(ErrorOf(response), $"DeleteRecords of {Partition}"));
        if (ErrorOf(deleted) == ErrorCode.None)
        {
            ledger.ConfirmedStart = offset;
            context.Story.Tell("client", $"has deleted {Partition} below offset {offset}");
        }

        static ErrorCode ErrorOf(DeleteRecordsResponse response) => response.Topics[0].Partitions[0].ErrorCode;
    }

    private SentRecord[] NextRecords(SentTransaction? transaction) => [.. Enumerable.Range(0, 1 + Random.Next(MostRecords)).Select(_ => NextRecord(transaction))];

    private SentRecord NextRecord(SentTransaction? transaction)
    {
        string value = context.NextValue().ToString(CultureInfo.InvariantCulture);
        if (!ledger.IsCompacted)
        {
            return ledger.Add("", value, transaction);
        }

        string[] keys = ledger.LiveKeys;
        return Random.Next(keys is [] ? 1 : 6) switch
        {
            0 or 1 or 2 => ledger.Add($"key-{value[^4..]}", value, transaction),
            3 => ledger.Add(keys[Random.Next(keys.Length)], value, transaction),
            _ => ledger.Add(keys[Random.Next(keys.Length)], null, transaction),
        };
    }

    private void Acknowledge(SentRecord[] records, long offset)
    {
        Witness.Require(offset >= ledger.End, $"a record is missing: a new one of {Partition} gets offset {offset}, although {ledger.End - 1} was acknowledged");
        foreach (SentRecord record in records)
        {
            record.Offset = offset++;
            record.AcknowledgedAt = context.Timeline.Elapsed;
        }
    }
}
