using Compat.Security.Configuration;

namespace Compat.Security.Tests;

public class SecurityValuesTests
{
    [Fact]
    public void A_client_checks_host_names_unless_the_algorithm_is_empty()
    {
        Assert.True(TlsConfig.From(Client("ssl.truststore.type", "pem")).ChecksHosts);
        Assert.False(TlsConfig.From(Client("ssl.endpoint.identification.algorithm", " ")).ChecksHosts);
    }

    [Fact]
    public void A_value_of_the_wrong_type_is_named_in_the_error() => Assert.Equal(
        "Invalid value soon for configuration sasl.login.refresh.buffer.seconds: it must be a whole number",
        Assert.Throws<FormatException>(() => OAuthConfig.From(Client("sasl.login.refresh.buffer.seconds", "soon"), isServed: false)).Message);

    [Fact]
    public void A_token_endpoint_must_be_in_the_allowed_list() => Assert.Contains(
        OAuthConfig.AllowedUrls,
        Assert.Throws<FormatException>(() => OAuthConfig.From(Client("sasl.oauthbearer.token.endpoint.url", "file:///token"), isServed: false)).Message,
        StringComparison.Ordinal);

    private static SecurityValues Client(string name, string value) => SecurityValues.OfClient(new Dictionary<string, string> { [name] = value });
}
