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
    public static void Write(IStorage storage, string path, Uuid topicId) => storage.WriteAllBytes(path, Encoding.UTF8.GetBytes(Text(topicId)), flush: false);

    /// <summary>Durably replaces the file.</summary>
    public static void Replace(IStorage storage, string path, Uuid topicId) => storage.ReplaceAllText(path, Text(topicId), flush: true);

    /// <summary>Whether two ids differ in one character of the file. Two random ids never do, so that is damage.</summary>
    public static bool DifferInOneByte(Uuid stored, Uuid right) => $"{stored}".Zip($"{right}").Count(pair => pair.First != pair.Second) == 1;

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

    private static string Text(Uuid topicId) => $"{VersionKey}: 0\n{TopicIdKey}: {topicId}";
}
