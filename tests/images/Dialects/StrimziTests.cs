namespace Compat.Images.Tests.Dialects;

public class StrimziTests
{
    private const string Listener = "listener.name.client.";
    private const string Keys = "oauth.jwks.endpoint.uri=\"http://idp/keys\"";
    private const string Issuer = "oauth.valid.issuer.uri=\"http://idp\"";

    [Fact]
    public void Options_become_Kafka_s_settings_and_variables_override_them()
    {
        Service service = Start($"{Keys} {Issuer} oauth.check.audience=\"true\" oauth.username.claim=\"sub\" oauth.check.access.token.type=\"false\"", "OAUTH_USERNAME_CLAIM=name");

        service.Has(
            $"{Listener}sasl.oauthbearer.jwks.endpoint.url=http://idp/keys", $"{Listener}sasl.oauthbearer.expected.issuer=http://idp",
            $"{Listener}sasl.oauthbearer.expected.audience=broker", $"{Listener}sasl.oauthbearer.sub.claim.name=name",
            $"{Listener}sasl.oauthbearer.token.endpoint.url=http://idp/token", $"{Listener}sasl.oauthbearer.client.credentials.client.secret=hidden",
            $"{Listener}sasl.oauthbearer.allow.unverified.issuer=", $"{Listener}sasl.oauthbearer.allow.unverified.audience=");
        service.Has("principal.builder.class=io.strimzi.kafka.oauth.server.OAuthKafkaPrincipalBuilder", $"{Listener}sasl.oauthbearer.expected.token.type=");
        Assert.Empty(service.Image.Warnings);
    }

    [Fact]
    public void The_token_s_type_is_checked_by_default_and_an_unused_option_gets_a_warning()
    {
        Service service = Start($"{Keys} oauth.check.issuer=\"false\" oauth.fail.fast=\"false\"");

        service.Has($"{Listener}sasl.oauthbearer.allow.unverified.issuer=true", $"{Listener}sasl.oauthbearer.expected.token.type=Bearer");
        Assert.Contains("oauth.fail.fast", Assert.Single(service.Image.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Keys, "need oauth.valid.issuer.uri")]
    [InlineData(Issuer, "need oauth.jwks.endpoint.uri")]
    [InlineData($"{Keys} {Issuer} oauth.custom.claim.check=\"@.admin == true\"", "oauth.custom.claim.check is not supported")]
    [InlineData($"{Keys} {Issuer}", "oauth.username.prefix is not supported", "KAFKA_OPTS=-Doauth.username.prefix=user-")]
    [InlineData($"{Keys} {Issuer}", "oauth.introspection.endpoint.uri is not supported", "OAUTH_INTROSPECTION_ENDPOINT_URI=http://idp/check")]
    [InlineData($"{Keys} {Issuer} oauth.check.audience=\"ture\"", "true or false")]
    [InlineData($"{Keys} {Issuer} oauth.username.claim=\"['a'].b\"", "a path is not supported")]
    [InlineData($"{Keys} {Issuer}", "KeycloakAuthorizer", "KAFKA_AUTHORIZER_CLASS_NAME=io.strimzi.kafka.oauth.server.authorizer.KeycloakAuthorizer")]
    [InlineData($"{Keys} {Issuer}", "OverPlain", "KAFKA_LISTENER_NAME_CLIENT_SASL_ENABLED_MECHANISMS=OAUTHBEARER,PLAIN",
        "KAFKA_LISTENER_NAME_CLIENT_PLAIN_SASL_SERVER_CALLBACK_HANDLER_CLASS=io.strimzi.kafka.oauth.server.plain.JaasServerOauthOverPlainValidatorCallbackHandler")]
    public void A_restriction_without_a_translation_stops_the_start(string options, string expected, params string[] variables)
    {
        string refusal = Start(options, variables).Refusal;

        Assert.Contains(expected, refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", refusal, StringComparison.Ordinal);
    }

    private static Service Start(string options, params string[] variables) => new(variables)
    {
        Overrides =
        [
            "listeners=CLIENT://:9092", "listener.security.protocol.map=CLIENT:SASL_PLAINTEXT", "inter.broker.listener.name=CLIENT",
            "sasl.enabled.mechanisms=OAUTHBEARER", "sasl.mechanism.inter.broker.protocol=OAUTHBEARER",
            "principal.builder.class=io.strimzi.kafka.oauth.server.OAuthKafkaPrincipalBuilder",
            $"{Listener}oauthbearer.sasl.server.callback.handler.class=io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler",
            $"{Listener}oauthbearer.sasl.login.callback.handler.class=io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler",
            $"{Listener}oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required {options} "
                + "oauth.token.endpoint.uri=\"http://idp/token\" oauth.client.id=\"broker\" oauth.client.secret=\"hidden\";",
        ],
    };
}
