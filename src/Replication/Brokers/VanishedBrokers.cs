using Compat.Replication.Metadata;

namespace Compat.Replication.Brokers;

/// <summary>
/// Brokers whose connection has just broken while the metadata still lists them as unfenced. A client that lost the same broker asks for the leader at once. If it got
/// the dead broker again, it would retry only after a second. So Metadata requests wait for the fencing, which takes tens of milliseconds.
/// </summary>
/// <param name="loader">The cluster's metadata.</param>
/// <param name="time">For the longest wait.</param>
public sealed class VanishedBrokers(MetadataLoader loader, TimeProvider time)
{
    /// <summary>The longest wait. A connection may break although the broker is alive.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<int, Task> _vanished = [];
    private volatile bool _isEmpty = true;

    /// <summary>Whether no broker has vanished, so that there is nothing to wait for.</summary>
    public bool IsEmpty => _isEmpty;

    /// <summary>Notes that the connection to a broker broke.</summary>
    public void Add(int brokerId)
    {
        lock (_lock)
        {
            if (IsUnfenced(loader.Image, brokerId) && !_vanished.ContainsKey(brokerId))
            {
                _vanished[brokerId] = EndAsync(brokerId);
                _isEmpty = false;
            }
        }
    }

    /// <summary>Waits until the image has removed or fenced all vanished brokers, for at most <see cref="MaxWait"/>.</summary>
    /// <param name="brokerIds">The only brokers to wait for; null for all.</param>
    public Task WhenKnownAsync(IReadOnlySet<int>? brokerIds = null)
    {
        lock (_lock)
        {
            return Task.WhenAll(_vanished.Where(each => brokerIds is null || brokerIds.Contains(each.Key)).Select(each => each.Value));
        }
    }

    private static bool IsUnfenced(MetadataImage image, int brokerId) =>
        image.Cluster.TryGetBroker(brokerId, out BrokerRegistration? broker) && !broker.Fenced;

    private async Task EndAsync(int brokerId)
    {
        // Yield, so that the task cannot complete before it is stored.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        using var over = new CancellationTokenSource(MaxWait, time);
        Task known = loader.WaitUntilAsync(image => !IsUnfenced(image, brokerId), over.Token).AsTask();
        await known.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            _vanished.Remove(brokerId);
            _isEmpty = _vanished.Count == 0;
        }
    }
}
