namespace Compat.Platform;

/// <summary>Who is at the other end of a connection, for access rules and quotas.</summary>
/// <param name="Type">User, unless an authorizer of one's own knows other types.</param>
/// <param name="Name">The name, such as that of a certificate.</param>
public sealed record Principal(string Type, string Name)
{
    /// <summary>A client that has not said who it is.</summary>
    public static Principal Anonymous { get; } = new("User", "ANONYMOUS");

    /// <summary>As access rules write it: <c>User:ANONYMOUS</c>.</summary>
    public override string ToString() => $"{Type}:{Name}";
}
