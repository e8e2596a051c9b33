using System.Text;
using Compat.Platform.Files;

namespace Compat.Images.ZooKeeper;

/// <summary>What a broker keeps beside its metadata log, so that it can start without ZooKeeper.</summary>
/// <param name="ClusterId">The cluster; null until a broker that starts alone has chosen one.</param>
/// <param name="Token">Identifies the data directory, so that a restarted broker recognizes the znodes of its former process.</param>
/// <param name="Self">This broker's controller.</param>
/// <param name="Peers">The other controllers, as last seen.</param>
internal sealed record LocalState(string? ClusterId, string Token, Peer Self, IReadOnlyList<Peer> Peers)
{
    public const string FileName = "zookeeper.json";

    /// <summary>Reads the state; null if the directory has none.</summary>
    /// <exception cref="BrokerStartException">The file is damaged.</exception>
    public static LocalState? Read(IStorage storage, string directory)
    {
        string path = Path.Combine(directory, FileName);
        return storage.ReadAllText(path) is not { } text ? null
            : Json.Read(Encoding.UTF8.GetBytes(text), json => new LocalState(json.Text("cluster"), json.Text("token"), Peer.Read(json), json.Objects("peers", Peer.Read)))
            ?? throw new BrokerStartException($"{path} is damaged; delete it, and the broker will read the addresses of the other brokers from ZooKeeper again");
    }

    /// <exception cref="IOException">The device fails or is full.</exception>
    public void Write(IStorage storage, string directory) => storage.ReplaceAllBytes(Path.Combine(directory, FileName), Json.Write(json =>
    {
        json.WriteString("cluster", ClusterId);
        json.WriteString("token", Token);
        Self.Write(json);
        json.WriteObjects("peers", Peers, peer => peer.Write(json));
    }), flush: true);
}
