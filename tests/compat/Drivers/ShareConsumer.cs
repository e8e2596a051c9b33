using System.Collections.Concurrent;
using System.Text;
using Compat.Load.Librdkafka;

namespace Compat.Clients.Tests.Drivers;

/// <summary>A record as a worker of a share group gets it.</summary>
/// <param name="Offset">Its offset.</param>
/// <param name="Value">Its value.</param>
/// <param name="Delivery">The number of this delivery, from 1.</param>
internal sealed record SharedRecord(long Offset, string Value, int Delivery);

/// <summary>Thrown by the work on a record: the worker ends without a word, as if it were killed, and another takes its place.</summary>
internal sealed class WorkerCrashException : Exception;

/// <summary>A worker of a share group in this process, with librdkafka's share consumer.</summary>
internal sealed class ShareConsumer : IAsyncDisposable
{
    private const int PollTimeoutMs = 100;

    private readonly CancellationTokenSource _ending = new();
    private readonly ConcurrentQueue<string> _troubles = new();
    private readonly Func<SharedRecord, ShareAnswer> _work;
    private readonly Func<NativeShareConsumer> _join;
    private readonly Task _running;
    private NativeShareConsumer _consumer;

    /// <summary>Starts a worker. It is asked for an answer to each record, on a thread of its own.</summary>
    public ShareConsumer(string bootstrap, string group, string topic, Func<SharedRecord, ShareAnswer>? work = null)
    {
        _work = work ?? (_ => ShareAnswer.Accept);
        _join = () => new NativeShareConsumer([new("bootstrap.servers", bootstrap), new("group.id", group), new("share.acknowledgement.mode", "explicit")], topic);
        _consumer = _join();
        _running = Task.Factory.StartNew(Run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>The records that it was given, in order.</summary>
    public ConcurrentQueue<SharedRecord> Records { get; } = new();

    public override string ToString() => $"{Records.Count} deliveries; {string.Join("; ", _troubles)}";

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _running.WaitAsync(Wait.Limit);
        _ending.Dispose();
    }

    private void Run()
    {
        while (!_ending.IsCancellationRequested)
        {
            try
            {
                if (_consumer.Poll(PollTimeoutMs, Handle) is { } trouble)
                {
                    _troubles.Enqueue(trouble);
                }
            }
            catch (WorkerCrashException)
            {
                _consumer.Abandon();
                _consumer = _join();
            }
        }

        _consumer.Dispose();
    }

    private void Handle(in NativeSharedRecord received)
    {
        var record = new SharedRecord(received.Offset, Encoding.UTF8.GetString(received.Value), received.Delivery);
        Assert.Equal(0, received.Acknowledge(_work(record)));
        Records.Enqueue(record);
    }
}
