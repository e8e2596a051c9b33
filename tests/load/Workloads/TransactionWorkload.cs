using System.Collections.Concurrent;
using Confluent.Kafka;

namespace Compat.Load.Workloads;

/// <summary>A step is one transaction over all partitions. Every tenth aborts, and its records must stay invisible.</summary>
public sealed class TransactionWorkload(LoadTarget target, LoadOptions options) : Workload(target, options)
{
    public const int RecordsPerTransaction = 10;

    private const int AbortEvery = 10;

    /// <summary>A producer runs one transaction at a time. The wait for a free producer is part of a step's latency.</summary>
    private const int Producers = 4;

    private readonly ConcurrentQueue<IProducer<Null, byte[]>> _idle = [];
    private readonly SemaphoreSlim _idleCount = new(Producers);
    private int _transactions;

    protected override Task ConnectAsync()
    {
        for (int i = 0; i < Producers; i++)
        {
            string transactionalId = $"{Target.Topic}-{i}";
            _idle.Enqueue(Own(Target.CreateProducer(config => config.TransactionalId = transactionalId)));
        }

        return Task.WhenAll(_idle.Select(producer => Task.Run(() => producer.InitTransactions(Options.Timeout))));
    }

    protected override async Task<StepResult> ExecuteAsync()
    {
        if (!await _idleCount.WaitAsync(Options.Timeout) || !_idle.TryDequeue(out IProducer<Null, byte[]>? producer))
        {
            throw new TimeoutException($"All {Producers} producers stayed busy.");
        }

        try
        {
            return await TransactAsync(producer, aborts: Interlocked.Increment(ref _transactions) % AbortEvery == 0);
        }
        catch (KafkaException)
        {
            Recover(producer);
            throw;
        }
        finally
        {
            _idle.Enqueue(producer);
            _idleCount.Release();
        }
    }

    private async Task<StepResult> TransactAsync(IProducer<Null, byte[]> producer, bool aborts)
    {
        producer.BeginTransaction();
        int[] ids = [.. Enumerable.Range(0, RecordsPerTransaction).Select(_ => Ledger.Add())];

        // An abort drops unsent records in the client. Waiting for them makes the broker responsible for hiding them.
        await Task.WhenAll(ids.Select(id => SendAsync(producer, id)));
        if (aborts)
        {
            Array.ForEach(ids, Ledger.Abort);
            producer.AbortTransaction(Options.Timeout);
        }
        else
        {
            producer.CommitTransaction(Options.Timeout);
            Array.ForEach(ids, Ledger.Acknowledge);
        }

        return new StepResult(true, aborts ? "aborted" : "committed", (long)RecordsPerTransaction * Options.RecordSize);
    }

    /// <summary>Ends a failed transaction, so that the producer can begin the next one.</summary>
    private void Recover(IProducer<Null, byte[]> producer)
    {
        try
        {
            producer.AbortTransaction(Options.Timeout);
        }
        catch (KafkaException)
        {
            // The step reports the first error. If the producer is unusable, its next steps fail too.
        }
    }
}
