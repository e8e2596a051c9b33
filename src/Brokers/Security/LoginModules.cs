using Compat.Brokers.Configuration;
using Compat.Security.Configuration;
using Compat.Security.Jaas;
using Compat.Security.Kerberos;

namespace Compat.Brokers.Security;

/// <summary>
/// Finds the login modules of one listener. Kafka looks at the mechanism's own setting and then at the JAAS file. A sasl.jaas.config without a mechanism,
/// which Kafka ignores, comes last.
/// </summary>
/// <param name="listener">The listener's name.</param>
/// <param name="config">Its settings.</param>
/// <param name="file">The JAAS file; null if there is none.</param>
internal sealed class LoginModules(string listener, SaslConfig config, JaasFile? file)
{
    /// <summary>The module of a mechanism, or null.</summary>
    /// <exception cref="FormatException">A text is not valid.</exception>
    public JaasEntry? Find(string mechanism) => FindAsKafka(mechanism) ?? (config.JaasByMechanism.ContainsKey(mechanism) ? null : Among(Read(config.SharedJaas), mechanism));

    /// <summary>The module of a mechanism in the places that Kafka reads, or null.</summary>
    /// <exception cref="FormatException">A text is not valid.</exception>
    public JaasEntry? FindAsKafka(string mechanism) =>
        Among(config.JaasByMechanism.TryGetValue(mechanism, out JaasSetting? own) ? Read(own) : file?.ModulesOf(listener, ClassOf(mechanism)) ?? [], mechanism);

    /// <summary>The error for a mechanism that needs a module and has none.</summary>
    public FormatException Missing(string mechanism, string purpose) => new(
        $"{mechanism} is enabled and has no {ClassOf(mechanism)} {purpose}; set {SaslConfig.JaasSettingOf(listener, mechanism)}, add the module to the section "
        + "KafkaServer of the JAAS file, or disable the mechanism for this listener");

    private static string ClassOf(string mechanism) => mechanism == OAuthConfig.Mechanism ? "OAuthBearerLoginModule"
        : mechanism == KerberosIdentity.Mechanism ? KerberosIdentity.Module
        : mechanism.StartsWith("SCRAM", StringComparison.Ordinal) ? "ScramLoginModule"
        : "PlainLoginModule";

    /// <summary>Kafka takes each option from the first module of the class that has it.</summary>
    private static JaasEntry? Among(IEnumerable<JaasEntry> entries, string mechanism) =>
        entries.Where(entry => entry.Is(ClassOf(mechanism))).ToList() is [var first, ..] all
            ? first.WithOptions(all.SelectMany(entry => entry.Options).DistinctBy(option => option.Key).ToDictionary())
            : null;

    private static IReadOnlyList<JaasEntry> Read(JaasSetting? setting)
    {
        try
        {
            return setting is null ? [] : setting.IsFromEnvironment ? JaasText.ReadVariable(setting.Text) : JaasText.ReadEntries(setting.Text);
        }
        catch (FormatException e)
        {
            throw new FormatException($"{setting!.Name}: {e.Message}", e);
        }
    }
}
