using Compat.Brokers.Configuration.Sources;
using Compat.Security.Configuration;
using Compat.Text.Settings;

namespace Compat.Images.Dialects;

/// <summary>What cp-server and confluent-local add to the rules of <see cref="Apache"/>.</summary>
internal static class Confluent
{
    private const string TokenHandlers = "io.confluent.kafka.server.plugins.auth.token.";

    /// <exception cref="ConfigException">Logins depend on Confluent's plugins.</exception>
    public static void Apply(Translation translation)
    {
        foreach (ConfigAssignment handler in translation.All.Where(setting => setting.Value.Contains(TokenHandlers, StringComparison.Ordinal)).ToList())
        {
            ReplaceTokenHandler(translation, handler);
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

    /// <summary>The composite handler accepts the tokens of an identity provider and those of the metadata service. The first half is Kafka's handler.</summary>
    private static void ReplaceTokenHandler(Translation translation, ConfigAssignment handler)
    {
        bool hasKeys = translation.All.Any(setting => setting.Name.EndsWith(OAuthConfig.KeysSetting, StringComparison.Ordinal) && !string.IsNullOrWhiteSpace(setting.Value)
            && handler.Name.StartsWith(setting.Name[..^OAuthConfig.KeysSetting.Length], StringComparison.Ordinal));
        if (handler.Value.Trim() != $"{TokenHandlers}CompositeBearerValidatorCallbackHandler" || !hasKeys)
        {
            throw new ConfigException($"{handler.Name} ({handler.Origin}) needs Confluent's metadata service, which is not included; use Kafka's sasl.oauthbearer.* settings");
        }

        translation.Replace(handler.Name, "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler", "");
        translation.Warnings.Add($"{handler.Name} ({handler.Origin}) accepts only the identity provider's tokens: Confluent's metadata service is not included");
    }

    private static bool IsGroupBuilder(ConfigAssignment assignment) =>
        assignment.Name.EndsWith("principal.builder.class", StringComparison.Ordinal)
        && assignment.Value.Trim() == "io.confluent.kafka.security.authenticator.OAuthKafkaPrincipalBuilder";
}
