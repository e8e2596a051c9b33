using Compat.Brokers.Configuration;
using Compat.Log;
using Compat.Platform.Files;

namespace Compat.Brokers.Hosting;

/// <summary>
/// One broker keeps its data in the data directory itself, and each broker of <c>--brokers N</c> in a folder named by its id. A start with other
/// options would not see that data, and would look like a cluster that has lost everything.
/// </summary>
public static class DataLayout
{
    /// <summary>Compares the brokers of a start with those that have used the data directory. Returns a warning, or null.</summary>
    /// <param name="configs">The brokers of this start.</param>
    /// <param name="storage">The files.</param>
    /// <param name="isDefaultDirectory">Whether the user named no directory. Users try one broker and then three there, so a mismatch is only a warning.</param>
    /// <exception cref="BrokerStartException">The start would be empty, although the directory has topics.</exception>
    public static string? Check(IReadOnlyList<BrokerConfig> configs, IStorage storage, bool isDefaultDirectory = false)
    {
        bool hasOwnData = false;
        foreach (BrokerConfig config in configs)
        {
            foreach (string directory in config.Storage.LogDirs)
            {
                hasOwnData |= IsUsed(storage, directory);
            }
        }

        if (hasOwnData && configs.Count == 1)
        {
            return null;
        }

        string first = configs[0].Storage.LogDirs[0];
        try
        {
            return Compare(configs, storage, configs.Count == 1 ? first : Path.GetDirectoryName(first)!, hasOwnData, isDefaultDirectory);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Opening the directory reports it.
            return null;
        }
    }

    private static string? Compare(IReadOnlyList<BrokerConfig> configs, IStorage storage, string root, bool hasOwnData, bool isDefaultDirectory)
    {
        List<string> others = [];
        foreach (StorageEntry entry in storage.List(root))
        {
            if (entry.IsDirectory && !entry.Name.AsSpan().ContainsAnyExceptInRange('0', '9') && IsUsed(storage, Path.Combine(root, entry.Name))
                && (configs.Count == 1 || !configs.Any(config => Path.GetFileName(config.Storage.LogDirs[0]) == entry.Name)))
            {
                others.Add(entry.Name);
            }
        }

        bool isOfOneBroker = !hasOwnData && configs.Count > 1 && IsUsed(storage, root);
        if (others.Count == 0 && !isOfOneBroker)
        {
            return null;
        }

        string[] ids = [.. others.OrderBy(id => id.PadLeft(10), StringComparer.Ordinal)];
        string found = $"The data directory {root} has data of "
            + (isOfOneBroker ? "a single broker (started without --brokers)" : $"the brokers {string.Join(", ", ids)} of a start with --brokers");
        const string Advice = "To migrate it, run compat save FILE with the earlier options, and start with --from FILE and another log.dirs";
        if (hasOwnData)
        {
            return $"{found}, which do not run now, so partitions may be offline. {Advice}";
        }

        bool hasTopics = (isOfOneBroker && HasTopics(storage, root)) || others.Exists(id => HasTopics(storage, Path.Combine(root, id)));
        return hasTopics && !isDefaultDirectory
            ? throw new BrokerStartException($"{found}, which this start would not see. {Advice}. To start empty, use --ephemeral or another log.dirs")
            : $"{found}. This start begins an empty cluster beside it. {Advice}";
    }

    private static bool IsUsed(IStorage storage, string directory) => storage.FileExists(Path.Combine(directory, MetaProperties.FileName));

    private static bool HasTopics(IStorage storage, string directory) => storage.List(directory).Any(entry =>
        entry.IsDirectory && entry.Name.Contains('-', StringComparison.Ordinal) && char.IsAsciiDigit(entry.Name[^1]) && !entry.Name.StartsWith("__cluster_metadata", StringComparison.Ordinal));
}
