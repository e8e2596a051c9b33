namespace Compat.Text.Settings;

/// <summary>An invalid setting. The message is one line with the setting, the value and the problem.</summary>
public sealed class ConfigException : FormatException
{
    /// <summary>Rejects the value of one setting.</summary>
    public ConfigException(string name, string? value, string problem, string? source = null)
        : base(Describe(name, value, problem, source))
    {
        Name = name;
    }

    /// <summary>Rejects a combination of settings.</summary>
    public ConfigException(string message)
        : base(message)
    {
    }

    /// <summary>The rejected setting; null for a combination.</summary>
    public string? Name { get; init; }

    private static string Describe(string name, string? value, string problem, string? source)
    {
        string origin = source is null ? string.Empty : $" ({source})";
        return $"Invalid value {value ?? "null"} for configuration {name}{origin}: {problem}";
    }
}
