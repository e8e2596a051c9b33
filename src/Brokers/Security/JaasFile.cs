using System.Text;
using Compat.Brokers.Configuration;
using Compat.Platform.Files;
using Compat.Platform.Processes;
using Compat.Security.Jaas;

namespace Compat.Brokers.Security;

/// <summary>The file that java.security.auth.login.config names. Its option values may refer to Java's system properties as <c>${name}</c>.</summary>
internal sealed class JaasFile
{
    private const string ServerSection = "KafkaServer";

    private readonly string _path;
    private readonly IReadOnlyDictionary<string, IReadOnlyList<JaasEntry>> _sections;
    private readonly IReadOnlyDictionary<string, string> _properties;

    /// <exception cref="FormatException">The text is not valid.</exception>
    public JaasFile(string path, string text, IReadOnlyDictionary<string, string> properties)
    {
        _path = path;
        _properties = properties;
        try
        {
            _sections = JaasText.ReadFile(text);
        }
        catch (FormatException e)
        {
            throw new FormatException($"{path}: {e.Message}", e);
        }
    }

    /// <summary>Reads the file; null if the settings name none.</summary>
    /// <exception cref="FormatException">It is not valid.</exception>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static JaasFile? Read(SecurityConfig config, SettingFiles files) =>
        config.JaasFile is { } path ? new JaasFile(path, files.ReadText(path), config.SystemProperties) : null;

    /// <summary>The login modules of one class for a listener. Properties are expanded only here, because the broker does not use the other modules.</summary>
    /// <exception cref="FormatException">A property is not defined.</exception>
    public IReadOnlyList<JaasEntry> ModulesOf(string listener, string className) =>
    [
        .. (_sections.GetValueOrDefault($"{listener.ToLowerInvariant()}.{ServerSection}") ?? _sections.GetValueOrDefault(ServerSection) ?? [])
            .Where(entry => entry.Is(className))
            .Select(entry => entry.WithOptions(entry.Options.ToDictionary(option => option.Key, option => Expand(option.Key, option.Value)))),
    ];

    private string Expand(string option, string value)
    {
        var expanded = new StringBuilder();
        string rest = value;
        while (rest.IndexOf("${", StringComparison.Ordinal) is >= 0 and var start)
        {
            // Java leaves ${{...}} as it is.
            bool isLiteral = rest.AsSpan(start).StartsWith("${{", StringComparison.Ordinal);
            int end = rest.IndexOf(isLiteral ? "}}" : "}", start, StringComparison.Ordinal);
            if (end < 0)
            {
                break;
            }

            expanded.Append(rest, 0, start).Append(isLiteral ? rest[start..(end + 1)] : ValueOf(rest[(start + 2)..end], option));
            rest = rest[(end + 1)..];
        }

        return expanded.Append(rest).Length > 0 || value.Length == 0
            ? expanded.ToString()
            : throw new FormatException($"{_path}: the option {option} refers to a system property that is empty");
    }

    // The message omits the property's name, which may be part of a password.
    private string ValueOf(string property, string option) => _properties.GetValueOrDefault(property)
        ?? HostMachine.FindJavaProperty(property)
        ?? throw new FormatException($"{_path}: the option {option} has a ${{NAME}} that is not defined; add -DNAME=VALUE to KAFKA_OPTS");
}
