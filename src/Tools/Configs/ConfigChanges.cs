using Compat.Tools.Framework;

namespace Compat.Tools.Configs;

/// <summary>The settings that kafka-configs adds and deletes.</summary>
internal sealed record ConfigChanges(Dictionary<string, string> Added, List<string> Deleted)
{
    /// <summary>The text that replaces a secret in messages.</summary>
    public const string Hidden = "[hidden]";

    public static ConfigChanges Read(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        if (arguments.Count("add-config", "add-config-file") == 2)
        {
            throw new ToolException("Only one of --add-config or --add-config-file must be specified");
        }

        if (arguments.Count("add-config", "add-config-file", "delete-config") == 0)
        {
            throw new ToolException("At least one of --add-config, --add-config-file, or --delete-config must be specified with --alter");
        }

        Dictionary<string, string> added = arguments.Text("add-config-file") is { } file ? run.Files.ReadProperties(file) : [];
        foreach (string setting in arguments.Text("add-config") is { } list ? Split(list.TrimEnd(','), ',') : [])
        {
            if (Split(setting, '=') is not [var name, var value])
            {
                throw new ToolException(
                    "Invalid entity config: all configs to be added must be in the format \"key=val\" or  \"key=[val1,val2]\" to group values which contain commas.");
            }

            added[name.Trim()] = string.Concat(value.Split('[', ']')).Trim();
        }

        return added.Keys.FirstOrDefault(name => !name.All(each => char.IsAsciiLetterOrDigit(each) || each is '$' or '.' or '_' or '-')) is { } invalid
            ? throw new ToolException($"Invalid character found for config key: {invalid}")
            : new(added, [.. arguments.All("delete-config").SelectMany(SettingText.ListOf)]);
    }

    /// <summary>The command line for an error message. It ends in logs, so it has no secrets.</summary>
    public static string WithoutSecrets(ParsedArguments arguments)
    {
        string[] markers = ["password", "secret", "jaas", "scram", ".key"];
        List<string> secrets = [.. arguments.All("add-config").Where(list => markers.Any(marker => list.Contains(marker, StringComparison.OrdinalIgnoreCase)))];

        // The shell splits an unquoted password at its blanks.
        return string.Join(' ', arguments.Raw.Select(word => secrets.Find(list => word.EndsWith(list, StringComparison.Ordinal)) is { } list
            ? word[..^list.Length] + Hidden
            : secrets.Count > 0 && arguments.Words.Contains(word) ? Hidden : word));
    }

    /// <summary>Splits at each separator whose next bracket is not a closing one.</summary>
    private static List<string> Split(string text, char separator)
    {
        List<string> parts = [];
        int start = 0;
        for (int i = text.IndexOf(separator); i >= 0; i = text.IndexOf(separator, i + 1))
        {
            if (text.IndexOfAny(['[', ']'], i) is var bracket && (bracket < 0 || text[bracket] == '['))
            {
                parts.Add(text[start..i]);
                start = i + 1;
            }
        }

        return [.. parts, text[start..]];
    }
}
