using Compat.Brokers.Clients;
using Compat.Brokers.Hosting;
using Compat.Operations.States;
using Compat.Seeding.Sources;

namespace Compat.Seeding.Saving;

/// <summary>Names the clients that keep state of their own, which is wrong after a restore.</summary>
internal static class ClientAdvice
{
    private const int MaxNames = 10;
    private const string FranzGoAdvice =
        "A franz-go (kgo) client needs a restart if it uses a topic that is gone or has fewer partitions now.";
    private const string StreamsAdvice = "Kafka Streams keeps its local stores, which do not match the restored topics. "
        + "Stop the application, delete its state.dir and start it again.";

    // Kafka Streams and Streamiz derive the client ids of a thread from that of the instance.
    private static readonly string[] StreamThreads = ["-StreamThread-", "-GlobalStreamThread", "-global-consumer", "-stream-thread-"];

    public static async Task<List<ClientIdentity>> ReadConnectedAsync(IReadOnlyList<Broker> brokers)
    {
        List<ClientIdentity> clients = [];
        foreach (Broker broker in brokers)
        {
            List<ConnectionReport> connections = await broker.Clients.ReadConnectionsAsync(new ClientQuery());
            clients.AddRange(connections.Where(connection => connection.ClosedAt == 0).Select(connection => connection.Client));
        }

        return clients;
    }

    /// <summary>One line for each kind of client that needs a restart.</summary>
    /// <param name="mode">What the restore did.</param>
    /// <param name="before">The number of partitions of each former topic.</param>
    /// <param name="after">The restored state.</param>
    /// <param name="clients">The clients that were connected.</param>
    public static List<string> For(
        RestoreMode mode, Dictionary<string, int> before, SavedState after, IReadOnlyList<ClientIdentity> clients)
    {
        if (mode == RestoreMode.Add)
        {
            return [];
        }

        List<string> lines = [];
        Dictionary<string, int> restored = after.Topics.ToDictionary(topic => topic.Name, topic => topic.Partitions.Count);
        HashSet<string> instances = [.. clients.Select(StreamsInstanceOf).OfType<string>()];

        // These topics reveal applications that are not connected.
        HashSet<string> changelogs =
            [.. before.Keys.Concat(restored.Keys).Where(topic => topic.EndsWith("-changelog", StringComparison.Ordinal))];
        if (instances.Count > 0 || changelogs.Count > 0)
        {
            lines.Add(StreamsAdvice + List("Connected clients that need this restart", instances) + List("Changelog topics", changelogs));
        }

        HashSet<string> franzGo = [.. clients
            .Where(client => client.Software.StartsWith("kgo ", StringComparison.Ordinal))
            .Select(client => $"{client.ClientId} at {client.Host}")];
        HashSet<string> shrunk = [.. before.Keys.Where(topic => restored.GetValueOrDefault(topic) < before[topic])];
        if (franzGo.Count > 0 && shrunk.Count > 0)
        {
            lines.Add(FranzGoAdvice + List("Connected clients", franzGo) + List("Topics", shrunk));
        }

        return lines;
    }

    private static string List(string label, HashSet<string> names) =>
        names.Count == 0 ? "" : $" {label}: {SeedText.List(names, MaxNames)}.";

    private static string? StreamsInstanceOf(ClientIdentity client)
    {
        foreach (string thread in StreamThreads)
        {
            int end = client.ClientId.IndexOf(thread, StringComparison.Ordinal);
            if (end > 0)
            {
                return $"{client.ClientId[..end]} at {client.Host}";
            }
        }

        return null;
    }
}
