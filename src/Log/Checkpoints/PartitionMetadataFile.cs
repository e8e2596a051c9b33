using System.Text;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log.Checkpoints;

/// <summary>The file <c>partition.metadata</c> holds the topic id of a directory, so that a recreated topic of the same name does not
/// inherit its records.</summary>
internal static class PartitionMetadataFile
{
    private const string VersionKey = "version";
    private const string TopicIdKey = "topic_id";

    /// <summary>
    /// Writes the file of a new log in place. There is no older content to protect, and a file that lacks the id after a crash is
    /// rewritten.
    /// </summary>
    public static void Write(IStorage storage, string path, Uuid topicId) =>
        storage.WriteAllBytes(path, Encoding.UTF8.GetBytes($"{VersionKey}: 0\n{TopicIdKey}: {topicId}"), flush: false);

    /// <summary>The topic id, or zero if the file is missing or has none.</summary>
    public static Uuid Read(IStorage storage, string path)
    {
        foreach (string line in (storage.ReadAllText(path) ?? "").Split('\n'))
        {
            int colon = line.IndexOf(':', StringComparison.Ordinal);
            if (colon > 0 && line[..colon].Trim() == TopicIdKey && Uuid.TryParse(line[(colon + 1)..].Trim(), out Uuid topicId))
            {
                return topicId;
            }
        }

        return Uuid.Zero;
    }
}
