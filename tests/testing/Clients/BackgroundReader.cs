using System.Threading.Channels;
using Confluent.Kafka;

namespace Compat.Testing.Tests.Clients;

/// <summary>Polls a consumer as a service does, and owns it. A consumer takes its partitions only during a poll.</summary>
internal sealed class BackgroundReader : IAsyncDisposable
{
    private readonly Channel<ConsumeResult<string, string>> _records = Channel.CreateUnbounded<ConsumeResult<string, string>>();
    private readonly Task _polling;
    private volatile bool _isStopping;

    public BackgroundReader(IConsumer<string, string> consumer)
    {
        Consumer = consumer;
        _polling = Task.Run(Poll);
    }

    public IConsumer<string, string> Consumer { get; }

    public Task<ConsumeResult<string, string>> TakeAsync() => _records.Reader.ReadAsync().AsTask().WaitAsync(Eventually.Patience);

    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        await _polling;
        Consumer.Dispose();
    }

    private void Poll()
    {
        while (!_isStopping)
        {
            if (Consumer.Consume(TimeSpan.FromMilliseconds(50)) is { } record)
            {
                _records.Writer.TryWrite(record);
            }
        }
    }
}
