namespace Compat.Brokers.Configuration.Sources;

/// <summary>A setting's value with its origin.</summary>
/// <param name="Name">The setting, in any letter case.</param>
/// <param name="Value">The value as text.</param>
/// <param name="Origin">Where it was given, in words for a message, for example <c>line 3 of server.properties</c>.</param>
public sealed record ConfigAssignment(string Name, string Value, string Origin)
{
    /// <summary>The setting in lower case, or an unknown name as it was typed.</summary>
    public string Name { get; init; } = SettingNames.Canonical(Name);

    /// <summary>Whether the value is a password or contains one.</summary>
    public bool IsSecret => SettingNames.Find(Name) is { IsSensitive: true };
}
