using Compat.Log;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Coordination.Runtime;

/// <summary>What all shard hosts of one coordinator share.</summary>
internal sealed class ShardHostEnvironment(
    RuntimeOptions options, Func<ICoordinatorShard> newShard, TimeProvider timeProvider, Random random, ILogger logger)
{
    private readonly Lock _randomLock = new();
    private readonly long _start = timeProvider.GetTimestamp();

    // No logger, because the logs' own retention clock already reports clock jumps.
    private readonly RetentionClock _retentionClock = new(timeProvider, NullLogger.Instance);

    public RuntimeOptions Options => options;

    public TimeProvider TimeProvider => timeProvider;

    public ILogger Logger => logger;

    /// <summary>How long partitions took to load.</summary>
    public LoadTimes Loads { get; } = new();

    /// <summary>The wall clock, milliseconds since 1970.</summary>
    public long NowMs => timeProvider.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The monotonic clock, in milliseconds since the coordinator was created.</summary>
    public long UptimeMs => (long)timeProvider.GetElapsedTime(_start).TotalMilliseconds;

    /// <summary>An empty shard.</summary>
    public ICoordinatorShard NewShard() => newShard();

    /// <summary>The turn object of a shard. Each has its own generator of ids, because shards run concurrently.</summary>
    public Turn NewTurn(ICoordinatorShard shard, Leadership leadership)
    {
        lock (_randomLock)
        {
            return new Turn(shard, new Random(random.Next()), leadership, _retentionClock);
        }
    }
}
