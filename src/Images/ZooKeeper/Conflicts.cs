using Compat.Images.ZooKeeper.Protocol;

namespace Compat.Images.ZooKeeper;

/// <summary>
/// Describes ephemeral znodes that are in a broker's way, and tells whether their owner is alive. Those of a crashed process disappear when its
/// session expires.
/// </summary>
internal sealed class Conflicts(ZooKeeperClient client, TimeProvider time)
{
    private long? _since;

    public static string DescribeForeign(ClusterView view) =>
        $"another kind of Kafka has registered broker {string.Join(", ", view.Foreign)} in {Registry.RegistrationsPath}; stop it, or add a chroot such as /compat1 to zookeeper.connect";

    public static string DescribeDuplicate(ClusterView view, int id) =>
        $"the broker at {view.Running.FirstOrDefault(broker => broker.Member.Id == id)?.Member.Listener ?? "another address"} already has the id {id}; give each broker its own KAFKA_BROKER_ID";

    /// <summary>Notes a conflict, and returns whether it has outlasted a session. ZooKeeper expires a session up to half its timeout late.</summary>
    public bool Persists()
    {
        _since = Math.Max(_since ?? time.GetTimestamp(), client.ConnectedAt);
        return time.GetElapsedTime(_since.Value) > client.SessionTimeout * 1.5;
    }

    public void Clear() => _since = null;
}
