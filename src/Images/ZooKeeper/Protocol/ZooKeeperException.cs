namespace Compat.Images.ZooKeeper.Protocol;

/// <summary>ZooKeeper cannot be reached, refuses a request, or sends something invalid. The message is one clause for the user.</summary>
internal sealed class ZooKeeperException(string message) : Exception(message)
{
    /// <summary>Whether the name service knows none of the servers.</summary>
    public bool IsUnknownHost { get; init; }
}
