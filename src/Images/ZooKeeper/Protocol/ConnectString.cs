using Compat.Brokers.Configuration;

namespace Compat.Images.ZooKeeper.Protocol;

/// <summary>The value of zookeeper.connect, such as <c>zoo1:2181,zoo2/kafka</c>.</summary>
/// <param name="Servers">The servers of the ensemble.</param>
/// <param name="Chroot">The prefix of all paths; empty for none.</param>
internal sealed record ConnectString(IReadOnlyList<(string Host, int Port)> Servers, string Chroot)
{
    private const int DefaultPort = 2181;

    /// <summary>Reads the value; null if it is malformed. As in Kafka, everything from the first slash on is the chroot.</summary>
    public static ConnectString? Parse(string text)
    {
        string[] parts = text.Trim().Trim('"', '\'').Split('/', 2);
        string[] names = parts is [_, var path] ? path.Split('/', StringSplitOptions.RemoveEmptyEntries) : [];
        List<(string Host, int Port)> servers = [];
        foreach (string server in parts[0].Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            bool hasPort = server.LastIndexOf(':') > server.LastIndexOf(']');
            if (HostAndPort.Parse(hasPort ? server : $"{server}:{DefaultPort}") is not { Port: > 0, Host.Length: < 255 } address)
            {
                return null;
            }

            servers.Add(address);
        }

        return servers.Count == 0 || names.Any(name => name is "." or ".." || name.Any(char.IsControl))
            ? null
            : new ConnectString(servers, string.Concat(names.Select(name => $"/{name}")));
    }
}
