using Compat.Brokers.Platform;
using Compat.Platform;

namespace Compat.Images;

/// <summary>
/// Does what the start script of Apache Kafka's image does, so that compose files work as they are: variables that name a store and the files with its
/// passwords, in /etc/kafka/secrets, become those that have the path and the passwords.
/// </summary>
public static class ImageSecrets
{
    /// <summary>Where the image has its volume for secrets.</summary>
    public const string Directory = "/etc/kafka/secrets";

    private const string FileName = "_FILENAME";
    private const string Credentials = "_CREDENTIALS";

    // The passwords of the stores and of the key.
    private static readonly string[] Named = ["KAFKA_SSL_KEYSTORE", "KAFKA_SSL_TRUSTSTORE", "KAFKA_SSL_KEY"];

    /// <summary>The file of settings that was mounted into a container for Apache Kafka's image; null if there is none.</summary>
    public static string? FindSettings(HostProfile host, SettingFiles files)
    {
        const string Mounted = "/mnt/shared/config/server.properties";
        return host.IsContainer && files.Exists(Mounted) ? Mounted : null;
    }

    /// <summary>The variables with those that follow from them; a path or password that is set already stays.</summary>
    /// <param name="variables">The environment variables.</param>
    /// <param name="read">Reads a small file.</param>
    public static IReadOnlyDictionary<string, string> Resolve(IReadOnlyDictionary<string, string> variables, Func<string, string> read)
    {
        if (!variables.GetValueOrDefault("KAFKA_ADVERTISED_LISTENERS", "").Contains("SSL", StringComparison.Ordinal))
        {
            return variables;
        }

        Dictionary<string, string> resolved = new(variables, StringComparer.Ordinal);
        foreach (string name in Named)
        {
            if (variables.TryGetValue(name + FileName, out string? store))
            {
                resolved.TryAdd($"{name}_LOCATION", $"{Directory}/{store}");
            }

            if (variables.TryGetValue(name + Credentials, out string? file) && !variables.ContainsKey($"{name}_PASSWORD"))
            {
                resolved[$"{name}_PASSWORD"] = read($"{Directory}/{file}").TrimEnd('\r', '\n');
            }
        }

        return resolved;
    }
}
