namespace Compat.Images.Containers;

/// <summary>A writable mount of the container.</summary>
/// <param name="Source">The mounted directory within its file system.</param>
/// <param name="Target">Its path in the container.</param>
/// <param name="FileSystem">The type of its file system.</param>
internal sealed record Mount(string Source, string Target, string FileSystem)
{
    private const int GeneratedNameLength = 64;

    /// <summary>Whether the engine has named the volume. After <c>compose down</c>, no container gets such a volume again.</summary>
    public bool IsAnonymous => Source.Split('/') is [.., { Length: GeneratedNameLength } name, "_data"] && name.All(char.IsAsciiHexDigit);

    /// <summary>Whether its content ends with the container.</summary>
    public bool IsInMemory => FileSystem is "tmpfs" or "ramfs";

    /// <summary>The mounts that may hold data, from the text of /proc/self/mountinfo.</summary>
    public static List<Mount> Parse(string mountInfo)
    {
        List<Mount> mounts = [];
        foreach (string line in mountInfo.Split('\n'))
        {
            // A mount at /tmp is scratch space, and is often shared with other containers.
            if (line.Split(' ') is [_, _, _, var source, var target, ['r', 'w', ..], .., var type, _, _] && target is not ("/" or "/tmp"))
            {
                mounts.Add(new Mount(source, target, type));
            }
        }

        return mounts;
    }

    /// <summary>The innermost mount that holds a directory; null if there is none.</summary>
    public static Mount? Holding(string directory, IEnumerable<Mount> mounts) => mounts
        .Where(mount => $"{directory}/".StartsWith($"{mount.Target}/", StringComparison.Ordinal))
        .MaxBy(mount => mount.Target.Length);
}
