using Compat.Text;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration.Sources;

/// <summary>
/// Refuses a near miss of a setting that protects data or access. Other unknown names only cause a warning, because real compose files
/// have harmless ones, and applications have their own KAFKA_ variables.
/// </summary>
internal static class ProtectiveSettings
{
    /// <exception cref="ConfigException">The name, or its listener's name, is a near miss for such a setting.</exception>
    public static void RefuseNearMiss(ConfigAssignment assignment, Dictionary<string, ConfigAssignment> given)
    {
        string name = assignment.Name;
        string? meant = SettingNames.Find(name) is null ? SettingNames.FindNearMiss(name) : WithKnownListener(name, given);
        if (meant is not null && !given.ContainsKey(meant) && SettingNames.Find(meant) is { IsProtective: true })
        {
            throw new ConfigException($"Unknown configuration {name} ({assignment.Origin}); did you mean {meant}? "
                + "That setting protects data or access, so correct or remove the name")
            { Name = name };
        }
    }

    private static string? WithKnownListener(string name, Dictionary<string, ConfigAssignment> given)
    {
        if (!name.StartsWith(SettingNames.ListenerPrefix, StringComparison.Ordinal))
        {
            return null;
        }

        string[] parts = name[SettingNames.ListenerPrefix.Length..].Split('.', 2);
        string[] known = [.. ListenersOf("listeners"), .. ListenersOf("listener.security.protocol.map"), .. ListenersOf("controller.listener.names")];
        string typed = parts[0].ToLowerInvariant();
        return !known.Contains(typed) && Spelling.NearMiss(typed, known) is { } listener ? $"{SettingNames.ListenerPrefix}{listener}.{parts[^1]}" : null;

        IEnumerable<string> ListenersOf(string setting) =>
            ConfigText.SplitList(given.GetValueOrDefault(setting)?.Value ?? "").Select(entry => entry.Split(':')[0].ToLowerInvariant());
    }
}
