namespace Compat.Platform.Network;

/// <summary>The identity of a connection's peer, for access rules and quotas.</summary>
/// <param name="Type">User, unless a custom authorizer has other types.</param>
/// <param name="Name">The name, such as that of a certificate.</param>
public sealed record Principal(string Type, string Name)
{
    /// <summary>An unauthenticated client.</summary>
    public static Principal Anonymous { get; } = new("User", "ANONYMOUS");

    /// <summary>As access rules write it: <c>User:ANONYMOUS</c>.</summary>
    public override string ToString() => $"{Type}:{Name}";
}
