using System.Text.RegularExpressions;
using Compat.Platform.Files;
using Compat.Text;
using Compat.Text.Settings;

namespace Compat.Client.Cluster;

/// <summary>
/// Replaces <c>${provider:path:key}</c> and <c>${provider:key}</c> in client settings, with Kafka's three built-in
/// <c>config.providers</c> (KIP-421). As in Kafka, a variable without a value stays as it is, and a replacement is not searched again.
/// </summary>
/// <param name="fullPath">Makes a path absolute.</param>
/// <param name="environment">Reads an environment variable.</param>
public sealed partial class ConfigProviders(Func<string, string> fullPath, Func<string, string?> environment)
{
    private const string Setting = "config.providers";
    private const string FileClass = "FileConfigProvider";
    private const string DirectoryClass = "DirectoryConfigProvider";
    private const string EnvironmentClass = "EnvVarConfigProvider";

    private readonly SettingFiles _files = new();

    /// <summary>A copy of the settings with their variables replaced.</summary>
    /// <exception cref="FormatException">A file cannot be read, or a provider's parameter is invalid.</exception>
    public Dictionary<string, string> Resolve(IReadOnlyDictionary<string, string> values)
    {
        var settings = new ClientSettings(values);
        var resolved = new Dictionary<string, string>(values);
        foreach ((string name, string value) in WithVariables(settings))
        {
            try
            {
                resolved[name] = Variable().Replace(value, variable => Find(settings, variable) ?? variable.Value);
            }
            catch (Exception e) when (e is IOException or ArgumentException or RegexMatchTimeoutException)
            {
                throw new FormatException($"{Setting} cannot resolve a variable in {name}: {e.Message}", e);
            }
        }

        return resolved;
    }

    /// <summary>A warning for each variable that is left in resolved settings.</summary>
    internal static IEnumerable<string> DescribeUnresolved(ClientSettings settings)
    {
        foreach ((string name, string value) in WithVariables(settings))
        {
            foreach (Match variable in Variable().Matches(value))
            {
                string provider = variable.Groups["provider"].Value;
                string? reason = ClassOf(settings, provider) switch
                {
                    FileClass or DirectoryClass or EnvironmentClass => $"{Setting} finds no allowed value for {variable.Value}",
                    not null => $"{Setting}.{provider}.class must be Kafka's {FileClass}, {DirectoryClass} or {EnvironmentClass}",
                    null when provider is "file" or "dir" or "directory" or "env" => $"{Setting} does not list {provider}",

                    // This may be a part of a password.
                    null => null,
                };
                if (reason is not null)
                {
                    yield return $"A variable in {name} is not replaced: {reason}.";
                }
            }
        }
    }

    private static IEnumerable<KeyValuePair<string, string>> WithVariables(ClientSettings settings) =>
        settings.Values.Where(setting => setting.Value.Contains("${", StringComparison.Ordinal));

    /// <summary>The provider's class without its package; null if the provider is not listed.</summary>
    private static string? ClassOf(ClientSettings settings, string provider)
    {
        if (!ConfigText.SplitList(settings.Text(Setting) ?? "").Contains(provider))
        {
            return null;
        }

        return settings.Text($"{Setting}.{provider}.class")?.Split('.')[^1] ?? "";
    }

    // The colon of a Windows drive belongs to the path.
    [GeneratedRegex(@"\$\{(?<provider>[^}:]*):(?:(?<path>(?:[A-Za-z]:[\\/])?[^}:]*):)?(?<key>[^}]*)\}")]
    private static partial Regex Variable();

    private string? Find(ClientSettings settings, Match variable)
    {
        string provider = variable.Groups["provider"].Value;
        string path = variable.Groups["path"].Value;
        string key = variable.Groups["key"].Value;
        string? allowedPaths = settings.Text($"{Setting}.{provider}.param.allowed.paths");
        return ClassOf(settings, provider) switch
        {
            FileClass when IsAllowed(path, allowedPaths) => ReadProperty(path, key),
            DirectoryClass when IsAllowed(path, allowedPaths) => ReadFileIn(path, key),
            EnvironmentClass when path.Length == 0 => ReadVariable(key, settings.Text($"{Setting}.{provider}.param.allowlist.pattern")),
            _ => null,
        };
    }

    private bool IsAllowed(string path, string? allowedPaths)
    {
        if (path.Length == 0)
        {
            return false;
        }

        if (string.IsNullOrEmpty(allowedPaths))
        {
            return true;
        }

        return ConfigText.SplitList(allowedPaths).Any(allowed => AsPrefix(path).StartsWith(AsPrefix(allowed), StringComparison.Ordinal));
    }

    private string AsPrefix(string path) => fullPath(path).TrimEnd(Path.DirectorySeparatorChar) + Path.DirectorySeparatorChar;

    private string? ReadProperty(string path, string key) =>
        JavaProperties.Read(_files.ReadPropertiesText(fullPath(path))).LastOrDefault(property => property.Name == key).Value;

    private string? ReadFileIn(string directory, string name)
    {
        if (Path.GetFileName(name) != name)
        {
            return null;
        }

        string path = Path.Combine(fullPath(directory), name);
        return _files.Exists(path) ? _files.ReadText(path) : null;
    }

    private string? ReadVariable(string name, string? allowedPattern)
    {
        if (allowedPattern is not null && !Regex.IsMatch(name, $@"\A(?:{allowedPattern})\z", RegexOptions.None, TimeSpan.FromSeconds(1)))
        {
            return null;
        }

        return environment(name);
    }
}
