using System.Globalization;
using System.Text;
using Compat.Platform.Files;
using Compat.Text;
using Compat.Wire;

namespace Compat.Log;

/// <summary>The file <c>meta.properties</c> of a log directory: its cluster id, node id and directory id (KIP-858).</summary>
/// <param name="ClusterId">The cluster's id; null only in files of version 0.</param>
/// <param name="NodeId">The node's id; null only in files of version 0.</param>
/// <param name="DirectoryId">The directory's id; zero if the file has none.</param>
public sealed record MetaProperties(string? ClusterId, int? NodeId, Uuid DirectoryId)
{
    /// <summary>The name of the file in each log directory.</summary>
    public const string FileName = "meta.properties";

    private const string VersionKey = "version";
    private const string ClusterIdKey = "cluster.id";
    private const string NodeIdKey = "node.id";
    private const string BrokerIdKey = "broker.id";
    private const string DirectoryIdKey = "directory.id";
    private const string CurrentVersion = "1";

    /// <summary>Reads the file of a log directory; null when there is none.</summary>
    /// <exception cref="LogDirectoryException">The file exists but is invalid.</exception>
    /// <exception cref="IOException">The device fails.</exception>
    public static MetaProperties? Read(IStorage storage, string logDirectory)
    {
        string path = Path.Combine(logDirectory, FileName);
        if (storage.ReadAllText(path) is not { } text)
        {
            return null;
        }

        Dictionary<string, string> properties = Parse(path, text);
        if (!properties.TryGetValue(VersionKey, out string? version))
        {
            throw Damage($"{path} has no version; it is damaged or was not written by a broker.");
        }

        if (version is not ("0" or CurrentVersion))
        {
            throw new LogDirectoryException($"{path} has the unsupported version {version}.");
        }

        MetaProperties read = new(
            properties.GetValueOrDefault(ClusterIdKey),
            ReadNodeId(path, properties, version == CurrentVersion ? NodeIdKey : BrokerIdKey),
            ReadDirectoryId(path, properties));
        if (version == CurrentVersion && (read.ClusterId is null || read.NodeId is null))
        {
            string missing = read.ClusterId is null ? ClusterIdKey : NodeIdKey;
            throw Damage($"{path} lacks {missing}.");
        }

        return read;
    }

    /// <summary>Like <see cref="Read"/>, but a damaged file counts as missing.</summary>
    internal static MetaProperties? ReadUnlessDamaged(IStorage storage, string logDirectory)
    {
        try
        {
            return Read(storage, logDirectory);
        }
        catch (LogDirectoryException damage) when (damage.IsDamage)
        {
            return null;
        }
    }

    /// <summary>Writes the file of a log directory, version 1, and makes it durable.</summary>
    /// <param name="storage">The file system.</param>
    /// <param name="logDirectory">The log directory.</param>
    /// <param name="time">Supplies the date in the file's comment.</param>
    /// <param name="flush">Whether to make it durable.</param>
    /// <param name="flushName">False if the caller flushes the directory later, together with other entries.</param>
    /// <exception cref="IOException">The device fails.</exception>
    public void Write(IStorage storage, string logDirectory, TimeProvider time, bool flush = true, bool flushName = true)
    {
        // java.util.Properties writes the date as a comment for administrators. It is assembled from the format "R", which needs no
        // calendar: Mon, 21 Dec 2026 05:38:01 GMT.
        string now = time.GetUtcNow().ToString("R", CultureInfo.InvariantCulture);
        string date = $"{now[..3]} {now[8..11]} {now[5..7]} {now[17..25]} UTC {now[12..16]}";
        string text = JavaProperties.Format(
        [
            new(NodeIdKey, NodeId!.Value.ToString(CultureInfo.InvariantCulture)),
            new(DirectoryIdKey, DirectoryId.ToString()),
            new(VersionKey, CurrentVersion),
            new(ClusterIdKey, ClusterId!),
        ]);
        string path = Path.Combine(logDirectory, FileName);
        storage.WriteReplacement(path, Encoding.UTF8.GetBytes($"#\n#{date}\n{text}"), flush);
        storage.PutReplacementInPlace(path);
        if (flush && flushName)
        {
            storage.FlushDirectory(logDirectory);
        }
    }

    private static LogDirectoryException Damage(string message, Exception? cause = null) => new(message, cause) { IsDamage = true };

    private static Dictionary<string, string> Parse(string path, string text)
    {
        Dictionary<string, string> properties = new(StringComparer.Ordinal);
        try
        {
            foreach ((_, string name, string value) in JavaProperties.Read(text))
            {
                properties[name] = value.Trim();
            }
        }
        catch (FormatException e)
        {
            throw Damage($"{path} is damaged: {e.Message}", e);
        }

        return properties;
    }

    private static int? ReadNodeId(string path, Dictionary<string, string> properties, string key)
    {
        if (!properties.TryGetValue(key, out string? text))
        {
            return null;
        }

        if (!int.TryParse(text, CultureInfo.InvariantCulture, out int nodeId))
        {
            throw Damage($"{path} has the {key} '{text}', which is not a number.");
        }

        return nodeId;
    }

    private static Uuid ReadDirectoryId(string path, Dictionary<string, string> properties)
    {
        if (!properties.TryGetValue(DirectoryIdKey, out string? text))
        {
            return Uuid.Zero;
        }

        if (!Uuid.TryParse(text, out Uuid id))
        {
            throw Damage($"{path} has the {DirectoryIdKey} '{text}', which is not an id.");
        }

        return id;
    }
}
