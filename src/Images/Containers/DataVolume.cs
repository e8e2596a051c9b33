namespace Compat.Images.Containers;

/// <summary>Selects the data directory from the mounted volumes, so that the data goes where the replaced image kept it.</summary>
internal static class DataVolume
{
    /// <summary>The image's own volume.</summary>
    public const string Own = "/var/lib/compat";

    /// <summary>The first directory on a volume that has data already, or else the first on a volume, or else <see cref="Own"/>.</summary>
    /// <param name="mountInfo">The text of /proc/self/mountinfo.</param>
    /// <param name="hostName">The container's host name.</param>
    /// <param name="hasData">Whether a directory has content.</param>
    public static string Select(string mountInfo, string hostName, Func<string, bool> hasData)
    {
        string[] known =
        [
            "/var/lib/kafka/data",
            "/bitnami/kafka/data",
            // Redpanda's files have another format, so they stay untouched beside this directory.
            "/var/lib/redpanda/data/compat",
            // wurstmeister's brokers may share one volume.
            $"/kafka/kafka-logs-{hostName}",
            "/kafka/data",
            "/tmp/kraft-combined-logs",
            "/tmp/kafka-logs",
        ];
        string[] volumes = [.. WritableMounts(mountInfo)];
        string[] mounted = Array.FindAll(known, directory => volumes.Any(volume => $"{directory}/".StartsWith($"{volume}/", StringComparison.Ordinal)));
        return mounted.FirstOrDefault(hasData) ?? mounted.FirstOrDefault() ?? Own;
    }

    // A mount at /tmp is scratch space, and is often shared with other containers.
    private static IEnumerable<string> WritableMounts(string mountInfo) => mountInfo.Split('\n').Select(line => line.Split(' '))
        .Where(fields => fields is [_, _, _, _, not ("/" or "/tmp"), ['r', 'w', ..], ..])
        .Select(fields => fields[4]);
}
