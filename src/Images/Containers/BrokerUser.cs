namespace Compat.Images.Containers;

/// <summary>The user that a broker runs as after the container has started as root.</summary>
internal sealed record BrokerUser(uint User, uint Group)
{
    /// <summary>The user and group id of the image's own user.</summary>
    public const uint Own = 1654;

    /// <summary>The owner of the private files, or else the owner of the data, or else <see cref="Own"/>. A volume thus keeps its owner, unless that is root.</summary>
    /// <param name="directories">The data directories, which need not exist.</param>
    /// <param name="files">The files that the settings name, such as key stores.</param>
    /// <param name="ownerOf">The owner of a path; null if it does not exist.</param>
    /// <exception cref="IOException">Only root can read all of them.</exception>
    public static BrokerUser Select(IReadOnlyList<string> directories, IEnumerable<string> files, Func<string, FileOwner?> ownerOf)
    {
        string[] closed =
        [
            .. files.Where(file => Lacks(file, UnixFileMode.OtherRead)),
            .. files.Concat(directories).SelectMany(path => PathAndParents(path).Skip(1)).Where(parent => Lacks(parent, UnixFileMode.OtherExecute)),
        ];
        FileOwner? owner = (closed.Length > 0 ? closed : PathAndParents(directories[0])).Select(ownerOf).FirstOrDefault(found => found is not null);
        if (Array.Find(closed, path => ownerOf(path)?.User is var user && (user == 0 || user != owner?.User)) is { } unreadable)
        {
            throw new IOException($"only its owner may read {unreadable}");
        }

        return owner is null or { User: 0 } ? new BrokerUser(Own, Own) : new BrokerUser(owner.User, owner.Group == 0 ? Own : owner.Group);

        bool Lacks(string path, UnixFileMode permission) => ownerOf(path) is { } found && (found.Mode & permission) == 0;
    }

    /// <summary>Creates a data directory if it is missing, and makes this user the owner of everything in it.</summary>
    /// <exception cref="IOException">The directory cannot be created, or an owner cannot be changed.</exception>
    public void TakeOver(string directory)
    {
        string[] missing = [.. PathAndParents(directory).TakeWhile(path => ContainerSystem.OwnerOf(path) is null)];
        ContainerSystem.CreateDirectory(directory);
        Array.ForEach(missing, path => ContainerSystem.SetOwner(path, User, Group));

        // The root directory and shared ones such as /tmp have the files of others.
        if (directory == "/" || (ContainerSystem.OwnerOf(directory)?.Mode & UnixFileMode.StickyBit) != 0)
        {
            return;
        }

        // Every run writes files at the top level, so the usual start does not visit the partitions. The dot resolves a directory that is a link.
        string top = Path.Combine(directory, ".");
        if (ContainerSystem.Entries(directory).Append(top).Any(IsForeign))
        {
            TakeOverTree(top);
        }
    }

    /// <summary>Names the user to set if this process may write to none of the data directories. One is enough for a start.</summary>
    /// <exception cref="IOException">They belong to another user.</exception>
    public static void CheckAccess(IReadOnlyList<string> directories)
    {
        string[] denied = [.. directories.Select(FindDenied).OfType<string>()];
        uint user = ContainerSystem.Identity.User;
        if (denied.Length < directories.Count || ContainerSystem.OwnerOf(denied[0]) is not { } owner || owner.User == user)
        {
            return;
        }

        throw new IOException($"{denied[0]} belongs to the user {owner.User}, and the container's user {user} may not write to it. "
            + $"Set user: \"{owner.User}\" in the compose file, use docker run --user {owner.User}, set fsGroup in Kubernetes, or change the owner");
    }

    // A volume that all users may write to can still have the lock file of one of them.
    private static string? FindDenied(string directory)
    {
        string existing = PathAndParents(directory).FirstOrDefault(path => ContainerSystem.OwnerOf(path) is not null) ?? directory;
        string[] paths = [existing, Path.Combine(directory, ".lock")];
        return Array.Find(paths, ContainerSystem.IsWriteDenied);
    }

    private static IEnumerable<string> PathAndParents(string path)
    {
        for (string? each = path; each is not null; each = Path.GetDirectoryName(each))
        {
            yield return each;
        }
    }

    private bool IsForeign(string path) => ContainerSystem.OwnerOf(path, followsLink: false) is { } owner && owner.User != User;

    // A directory comes after its content, so that the next start continues an interrupted change.
    private void TakeOverTree(string path)
    {
        foreach (string entry in ContainerSystem.IsLink(path) ? [] : ContainerSystem.Entries(path))
        {
            TakeOverTree(entry);
        }

        if (IsForeign(path))
        {
            ContainerSystem.SetOwner(path, User, Group);
        }
    }
}
