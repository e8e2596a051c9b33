using System.Text.Json;
using Compat.Brokers.Hosting;
using static Compat.Wire.Messages.DescribeConfigsResponse;

namespace Compat.Web.Console.Settings;

/// <summary>Writes the settings of a topic or a broker.</summary>
internal static class SettingsReply
{
    /// <summary>DescribeConfigs' number for a topic's own value.</summary>
    public const sbyte TopicSource = 1;

    public static void Write(Utf8JsonWriter json, List<DescribedSetting> settings)
    {
        json.WriteObjects("settings", settings, setting =>
        {
            DescribeConfigsResourceResult entry = setting.Entry;
            json.WriteString("name", entry.Name);
            json.WriteString("value", entry.Value);
            json.WriteString("readable", SettingText.Readable(entry.Name, entry.Value));
            json.WriteBoolean("secret", entry.IsSensitive);
            json.WriteString("source", entry.ConfigSource switch { TopicSource => "topic", 2 => "broker", 3 => "cluster", 4 => "start", _ => "default" });
            json.WriteString("from", entry.Synonyms is [var strongest, ..] && strongest.Name != entry.Name ? strongest.Name : null);
            json.WriteString("origin", setting.Origin);
            if (entry.ConfigSource == TopicSource)
            {
                json.WriteString("inherited", SettingText.Phrase(entry.Name, setting.Inherited));
            }

            json.WriteString("description", setting.Definition?.Documentation ?? "The broker does not know this setting. Its value is hidden, because it may be a secret.");
            json.WriteString("withoutEffect", setting.Definition?.Effect is { IsImplemented: false } effect ? effect.Reason : null);
        });
    }
}
