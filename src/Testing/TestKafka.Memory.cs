using Compat.Platform.Files;
using Compat.Testing.Cluster;

namespace Compat.Testing;

/// <summary>The cluster's use of memory.</summary>
public sealed partial class TestKafka
{
    private readonly HashSet<string> _reachedLimits = [];

    internal ClusterMemory Memory { get; }

    /// <summary>The bytes of the brokers' files in memory.</summary>
    internal long StoredBytes => Brokers.Select(broker => broker.Machine.Device).OfType<MemoryStorage>().Sum(disk => disk.UsedBytes);

    private void OnMemoryFull(string reason)
    {
        Warn(reason);
        if (_reachedLimits.Add(reason))
        {
            _options.OnMemoryLimit?.Invoke(reason);
        }

        foreach (KafkaBroker broker in Brokers)
        {
            broker.Awake?.Parts.Logs.ExpediteDeletions();
        }
    }
}
