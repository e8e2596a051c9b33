using System.Globalization;
using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Storage;

/// <summary>Reads a list of <c>ID@HOST:PORT:DIRECTORY-ID</c>.</summary>
internal static class InitialControllers
{
    /// <exception cref="FormatException">The list is wrong.</exception>
    public static VoterSet Parse(string list, string listenerName)
    {
        List<Voter> voters = [];
        foreach (string entry in SettingText.ListOf(list))
        {
            Voter voter = ParseVoter(entry, listenerName);
            voters.Add(voters.Exists(other => other.NodeId == voter.NodeId) ? throw new FormatException($"Node id {voter.NodeId} was specified more than once.") : voter);
        }

        voters.Sort((one, other) => one.NodeId.CompareTo(other.NodeId));
        return voters.Count > 0 ? new VoterSet(1, [.. voters]) : throw new FormatException("No voters given.");
    }

    private static Voter ParseVoter(string entry, string listenerName)
    {
        string rest = entry;
        string id = Cut("@", "No @ found in dynamic voter string.");
        int nodeId = int.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : throw Wrong("Failed to parse node id in dynamic voter string.");
        string host = rest.StartsWith('[')
            ? Cut("]:", "Hostname began with left bracket, but no right bracket was found.")[1..]
            : Cut(":", "No colon following hostname could be found.");
        if (!ushort.TryParse(Cut(":", "No colon following port could be found."), NumberStyles.None, CultureInfo.InvariantCulture, out ushort port))
        {
            throw Wrong("Failed to parse port in dynamic voter string.");
        }

        return Uuid.TryParse(rest, out Uuid directoryId) && !DirectoryIds.IsReserved(directoryId)
            ? new Voter(nodeId, directoryId, [new BrokerEndpoint(listenerName, host, port, 0)])
            : throw Wrong("Failed to parse directory ID in dynamic voter string.");

        string Cut(string separator, string problem)
        {
            string[] parts = rest.Split(separator, 2);
            rest = parts.Length == 2 ? parts[1] : throw Wrong(problem);
            return parts[0];
        }

        FormatException Wrong(string problem) => new($"{problem} Write ID@HOST:PORT:DIRECTORY-ID instead of {entry}; random-uuid creates a directory id.");
    }
}
