using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Configuration.Sources;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration;

/// <summary>Finds settings whose <c>listener.name.</c> prefix has a misspelt listener or mechanism. They have no effect, and may leave a listener unprotected.</summary>
internal static class ListenerPrefixes
{
    /// <summary>One warning for each such setting.</summary>
    public static IEnumerable<string> FindUnused(StaticSettings settings, ListenerConfig listeners)
    {
        string[] own = [.. listeners.Listeners.Concat(listeners.ControllerListeners).Select(listener => listener.Name)];

        // A user's protocol map also has the listeners of other nodes, which may share this node's file. The default map has every protocol's name.
        string[] known = settings.Origins.Find("listener.security.protocol.map") is not null
            ? [.. listeners.Protocols.Keys]
            : [.. own, listeners.InterBrokerListenerName, .. ConfigText.SplitLoosely(settings.Values.GetValueOrDefault("controller.listener.names", "").ToUpperInvariant())];
        foreach (string name in settings.Values.Keys.Where(name => name.StartsWith(SettingNames.ListenerPrefix, StringComparison.Ordinal)))
        {
            string setting = StaticSettings.BaseNameOf(name);
            if (!BrokerConfigs.Catalog.Contains(setting) || name.Length <= SettingNames.ListenerPrefix.Length + setting.Length)
            {
                continue;
            }

            string[] parts = name[SettingNames.ListenerPrefix.Length..^(setting.Length + 1)].ToUpperInvariant().Split('.');
            string? problem = !known.Contains(parts[0]) ? $"there is no listener {parts[0]}, only {string.Join(", ", own)}"
                : parts is [_, var mechanism] && !SaslConfig.Mechanisms.Contains(mechanism) ? $"there is no SASL mechanism {mechanism}, only {string.Join(", ", SaslConfig.Mechanisms)}"
                : null;
            if (problem is not null)
            {
                yield return $"{name} ({settings.Origins.Find(name)}) is ignored: {problem}";
            }
        }
    }
}
