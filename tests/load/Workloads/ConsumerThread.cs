using Confluent.Kafka;

namespace Compat.Load.Workloads;

/// <summary>Owns a consumer and polls it on a thread of its own, because <c>Consume</c> blocks.</summary>
internal sealed class ConsumerThread : IDisposable
{
    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(50);

    private readonly Thread _thread;
    private volatile bool _isStopping;
    private volatile int _partitions;
    private volatile string? _lastError;

    public ConsumerThread(IConsumer<Ignore, byte[]> consumer, Action<ConsumeResult<Ignore, byte[]>> handle)
    {
        _thread = new Thread(() => Run(consumer, handle)) { IsBackground = true };
        _thread.Start();
    }

    /// <summary>The number of partitions that the consumer had when it was last idle.</summary>
    public int Partitions => _partitions;

    public string? LastError => _lastError;

    /// <summary>Closes the consumer, which leaves its group.</summary>
    public void Dispose()
    {
        _isStopping = true;
        _thread.Join();
    }

    private void Run(IConsumer<Ignore, byte[]> consumer, Action<ConsumeResult<Ignore, byte[]>> handle)
    {
        using (consumer)
        {
            while (!_isStopping)
            {
                KeepError(Poll);
            }

            KeepError(consumer.Close);
        }

        void Poll()
        {
            if (consumer.Consume(PollTime) is { IsPartitionEOF: false } record)
            {
                handle(record);
            }
            else
            {
                _partitions = consumer.Assignment.Count;
            }
        }
    }

    /// <summary>The client retries by itself. A lasting error shows as missing records, and the workload then names it.</summary>
    private void KeepError(Action action)
    {
        try
        {
            action();
        }
        catch (KafkaException exception)
        {
            _lastError = exception.Message;
        }
    }
}
