using Compat.Brokers.Configuration.Sources;
using Compat.Images.Commands;

namespace Compat.Images.Dialects;

/// <summary>Reads the settings file that the command names, or the one that is mounted at an image's usual path.</summary>
internal static class MountedSettings
{
    public static void Read(Translation translation, StartCommand command, bool hasOwnFile)
    {
        translation.Overrides.InsertRange(0, OverrideSource.Parse(command.Overrides));
        if (command.SettingsFile is { } named)
        {
            // The other image came with this file, and its values were defaults.
            if (!translation.Files.Exists(named) && Path.GetFileName(named) is "server.properties" or "kafka.properties")
            {
                translation.Warnings.Add($"{named} does not exist, so the broker starts without it");
                return;
            }

            Add(translation, named);
        }
        else if (!hasOwnFile && translation.IsContainer)
        {
            foreach (string path in UsualPaths(translation))
            {
                if (translation.Files.Exists(path) && !IsOriginal(translation, path) && Add(translation, path))
                {
                    return;
                }
            }
        }
    }

    // This broker's image has a copy of that file at a usual path, for commands that name it.
    private static bool IsOriginal(Translation translation, string path)
    {
        const string Original = "/usr/lib/compat/kraft.properties";
        return translation.Files.Exists(Original) && translation.Files.ReadPropertiesText(Original) == translation.Files.ReadPropertiesText(path);
    }

    private static bool Add(Translation translation, string path)
    {
        IReadOnlyList<ConfigAssignment> settings = PropertiesText.Parse(translation.Files.ReadPropertiesText(path), path);
        translation.File.InsertRange(0, settings);
        return settings.Count > 0;
    }

    private static IEnumerable<string> UsualPaths(Translation translation)
    {
        yield return "/mnt/shared/config/server.properties";
        foreach (string directory in Bitnami.ConfigDirectories(translation))
        {
            yield return $"{directory}/server.properties";
        }

        yield return "/opt/kafka/config/server.properties";
        yield return "/opt/kafka/config/kraft/server.properties";
        yield return "/kafka/config/server.properties";

        // With this variable, Confluent's script writes the settings and reads neither file.
        if (translation.Peek("KAFKA_ADVERTISED_LISTENERS") is null)
        {
            yield return "/etc/kafka/kafka.properties";
            yield return "/etc/kafka/server.properties";
        }
    }
}
