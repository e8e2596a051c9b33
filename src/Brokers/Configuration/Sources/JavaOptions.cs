namespace Compat.Brokers.Configuration.Sources;

/// <summary>Reads the options of a Java process, as in <c>KAFKA_OPTS</c>.</summary>
public static class JavaOptions
{
    /// <summary>The setting that keeps Java's options for the JAAS file.</summary>
    public const string SystemPropertiesSetting = "java.system.properties";

    /// <summary>The system properties that <c>-Dname=value</c> defines; the last definition of a name wins.</summary>
    public static Dictionary<string, string> PropertiesIn(string options)
    {
        Dictionary<string, string> properties = new(StringComparer.Ordinal);
        foreach (string option in options.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Where(option => option.StartsWith("-D", StringComparison.Ordinal)))
        {
            string[] parts = option[2..].Split('=', 2);
            properties[parts[0]] = parts.Length > 1 ? parts[1].Trim('"', '\'') : "";
        }

        return properties;
    }

    /// <summary>The path of a JAAS file. Java also takes a file: URL, and a second equals sign that makes the file the only one.</summary>
    public static string? PathOf(string? location) => location?.TrimStart('=') is not { Length: > 0 } path ? null
        : path.StartsWith("file:", StringComparison.Ordinal) ? Uri.TryCreate(path, UriKind.Absolute, out Uri? url) ? url.LocalPath : path["file:".Length..]
        : path;
}
