namespace Compat.Images.Tests.Dialects;

public class OAuthDefaultsTests
{
    private const string Image = "COMPAT_IMAGE=1";

    [Fact]
    public void A_claim_that_the_file_does_not_check_gets_a_warning()
    {
        Service service = Start(Image, "KAFKA_SASL_OAUTHBEARER_EXPECTED_AUDIENCE=kafka");

        service.Has("listener.name.client.sasl.oauthbearer.allow.unverified.issuer=true", "listener.name.client.sasl.oauthbearer.allow.unverified.audience=");
        Assert.StartsWith("Tokens of any issuer", Assert.Single(service.Image.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("allowed.urls")]
    [InlineData("allowed.urls", Image, "KAFKA_OPTS=-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=http://other")]
    [InlineData("expected.issuer", Image, "KAFKA_SASL_OAUTHBEARER_ALLOW_UNVERIFIED_ISSUER=false")]
    [InlineData("Confluent's metadata service", "KAFKA_SASL_SERVER_CALLBACK_HANDLER_CLASS=io.confluent.kafka.server.plugins.auth.token.TokenBearerValidatorCallbackHandler")]
    public void Explicit_restrictions_and_brokers_outside_the_image_stay_strict(string expected, params string[] variables) =>
        Assert.Contains(expected, Start(variables).Refusal, StringComparison.Ordinal);

    private static Service Start(params string[] variables) => new(
    [
        "KAFKA_LISTENERS=CLIENT://:9092,PLAINTEXT://:9093", "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CLIENT:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT",
        "KAFKA_SASL_ENABLED_MECHANISMS=OAUTHBEARER", "KAFKA_LISTENER_NAME_CLIENT_SASL_OAUTHBEARER_JWKS_ENDPOINT_URL=http://idp/keys", .. variables,
    ]);
}
