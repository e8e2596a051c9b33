using Compat.Brokers.Configuration.Sources;
using Compat.Platform.Settings;

namespace Compat.Images.Dialects;

/// <summary>What cp-server and confluent-local add to the rules of <see cref="Apache"/>.</summary>
internal static class Confluent
{
    /// <exception cref="ConfigException">Logins depend on Confluent's plugins.</exception>
    public static void Apply(Translation translation)
    {
        if (translation.All.FirstOrDefault(setting => setting.Value.Contains("io.confluent.kafka.server.plugins.auth.token.", StringComparison.Ordinal)) is { } handler)
        {
            throw new ConfigException($"{handler.Name} ({handler.Origin}) needs Confluent's metadata service, which is not included; use Kafka's sasl.oauthbearer.* settings");
        }

        // confluent-local has this map by default. The other images refuse the listener without a map.
        Address[] listeners = Address.ListenersOf(translation);
        if (translation.IsFromVariable("advertised.listeners") && listeners.Any(listener => listener.Name == "PLAINTEXT_HOST"))
        {
            translation.Default("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT", "default of confluent-local");
        }

        if (translation.ValueOf("authorizer.class.name") == "io.confluent.kafka.security.authorizer.ConfluentServerAuthorizer")
        {
            translation.Replace("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer", "");
            translation.Warnings.Add("ConfluentServerAuthorizer is replaced by Kafka's ACLs: role bindings and the metadata service are not supported");
        }

        foreach (ConfigAssignment builder in translation.All.Where(IsGroupBuilder).ToList())
        {
            translation.Remove(builder.Name);
            translation.Warnings.Add($"{builder.Name} ({builder.Origin}) is ignored: the principal is the user or the token's subject, without groups");
        }
    }

    private static bool IsGroupBuilder(ConfigAssignment assignment) =>
        assignment.Name.EndsWith("principal.builder.class", StringComparison.Ordinal)
        && assignment.Value.Trim() == "io.confluent.kafka.security.authenticator.OAuthKafkaPrincipalBuilder";
}
