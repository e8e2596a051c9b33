using Compat.Coordination.Runtime;
using Compat.Platform.Background;
using Compat.Wire;
using Compat.Wire.Records;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Coordination.Tests.Runtime;

/// <summary>A runtime of counters on partition 0 with a log and a clock in the test's hands.</summary>
internal sealed class RuntimeFixture : IDisposable
{
    public const int CommitTimeoutMs = 5000;

    public RuntimeFixture(ISupervisor? supervisor = null)
    {
        TimeProvider time = supervisor is null ? Time : new SupervisedTime(Time, supervisor);
        var options = new RuntimeOptions("Counter", CommitTimeoutMs, CompressionType.None);
        var environment = new ShardHostEnvironment(options, NewShard, time, new Random(1), Logger);
        Runtime = new CoordinatorRuntime(environment);
    }

    public FakeTimeProvider Time { get; } = new();

    public MemoryLog Log { get; set; } = new();

    /// <summary>What a counter that owes something has done.</summary>
    public Func<CancellationToken, Task> Work { get; set; } = _ => Task.CompletedTask;

    /// <summary>What happens when a counter goes on after its load.</summary>
    public Action Resume { get; set; } = () => { };

    public ListLogger Logger { get; } = new(LogLevel.Trace);

    public CoordinatorRuntime Runtime { get; }

    public List<CounterShard> Shards { get; } = [];

    public CounterShard Shard => Shards[^1];

    public static RuntimeFixture Elected()
    {
        var fixture = new RuntimeFixture();
        fixture.Runtime.StartServing(0, fixture.Log);
        return fixture;
    }

    public ValueTask<CounterShard.Answer> Add(int amount) => Runtime.RunAsync(0, CounterShard.Add, amount);

    public ValueTask<CounterShard.Answer> Owe(int amount) => Runtime.RunAsync(0, CounterShard.Owe, amount);

    public ValueTask<CounterShard.Answer> Get() => Runtime.RunAsync(0, CounterShard.Get, null);

    public Task<CounterShard.Answer> Await(int value) => Runtime.RunAsync(0, CounterShard.Await, value);

    /// <summary>Waits until partition 0 is loaded, or says otherwise why it is not available.</summary>
    public Task Until(ErrorCode unavailable) => Eventually.True(() => Runtime.Unavailable(0) == unavailable);

    /// <summary>Waits until partition 0 is loaded and its counter has a value.</summary>
    public Task UntilValue(int value) => Eventually.True(async () => await Get() == new CounterShard.Answer(value, ErrorCode.None));

    public void Dispose() => Runtime.Dispose();

    private CounterShard NewShard()
    {
        var shard = new CounterShard(stopped => Work(stopped), () => Resume());
        Shards.Add(shard);
        return shard;
    }
}
