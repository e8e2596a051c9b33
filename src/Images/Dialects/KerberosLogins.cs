using Compat.Brokers.Configuration.Sources;
using Compat.Platform.Files;
using Compat.Security.Jaas;
using Compat.Security.Kerberos;

namespace Compat.Images.Dialects;

/// <summary>Finds the Kerberos login modules of a start.</summary>
internal static class KerberosLogins
{
    /// <summary>Returns the keytabs. Without any, it removes GSSAPI from a list that has other mechanisms, so that their clients can log in.</summary>
    public static List<string> Apply(Translation translation)
    {
        const string Setting = "sasl.enabled.mechanisms";
        List<string> keytabs = [];
        if (!translation.All.Any(setting => setting.Name.EndsWith(Setting, StringComparison.Ordinal) && setting.Value.Contains(KerberosIdentity.Mechanism, StringComparison.Ordinal)))
        {
            return keytabs;
        }

        foreach (ConfigAssignment setting in translation.All)
        {
            foreach (JaasEntry module in ModulesIn(setting, translation.Files))
            {
                if (module.Is(KerberosIdentity.Module) && KerberosIdentity.KeytabOf(module) is { } keytab)
                {
                    keytabs.Add(keytab);
                }
            }
        }

        if (keytabs.Count == 0 && translation.IsFromVariable(Setting) && translation.ListOf(Setting) is { Length: > 1 } mechanisms && mechanisms.Contains(KerberosIdentity.Mechanism))
        {
            translation.Replace(Setting, string.Join(',', mechanisms.Where(mechanism => mechanism != KerberosIdentity.Mechanism)), "");
            translation.Warnings.Add($"GSSAPI in {Setting} is ignored: Kerberos needs a {KerberosIdentity.Module} with a keytab");
        }

        return keytabs;
    }

    private static IReadOnlyList<JaasEntry> ModulesIn(ConfigAssignment setting, SettingFiles files)
    {
        try
        {
            if (setting.Name.EndsWith("sasl.jaas.config", StringComparison.Ordinal))
            {
                return JaasText.ReadVariable(setting.Value);
            }

            List<JaasEntry> modules = [];
            if (setting.Name == SettingVariables.JaasFile)
            {
                // The sections for clients, such as ZooKeeper's, are not used.
                foreach ((string section, IReadOnlyList<JaasEntry> entries) in JaasText.ReadFile(files.ReadText(JavaOptions.PathOf(setting.Value) ?? "")))
                {
                    modules.AddRange(section.EndsWith("KafkaServer", StringComparison.Ordinal) ? entries : []);
                }
            }

            return modules;
        }
        catch (Exception e) when (e is FormatException or IOException or ArgumentException)
        {
            // The broker reports it if a listener needs the module.
            return [];
        }
    }
}
