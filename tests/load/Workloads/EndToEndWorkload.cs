using System.Collections.Concurrent;

namespace Compat.Load.Workloads;

/// <summary>A step sends one record and waits until it is acknowledged and a consumer has received it.</summary>
public sealed class EndToEndWorkload(LoadTarget target, LoadOptions options) : ProduceWorkload(target, options)
{
    /// <summary>One entry for each running step.</summary>
    private readonly ConcurrentDictionary<int, TaskCompletionSource> _arrivals = [];
    private ConsumerThread? _consumer;

    protected override Task ConnectAsync()
    {
        _consumer = Own(new ConsumerThread(Target.CreateReader(), record => _arrivals.GetValueOrDefault(IdOf(record.Message.Value))?.TrySetResult()));
        return base.ConnectAsync();
    }

    protected override async Task<StepResult> ExecuteAsync()
    {
        int id = Ledger.Add();
        var arrival = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _arrivals[id] = arrival;
        try
        {
            StepResult sent = await ProduceAsync(id);
            await arrival.Task.WaitAsync(Options.Timeout);
            return sent with { Status = "received" };
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"The consumer did not receive an acknowledged record. {_consumer!.LastError}".TrimEnd());
        }
        finally
        {
            _arrivals.TryRemove(id, out _);
        }
    }
}
