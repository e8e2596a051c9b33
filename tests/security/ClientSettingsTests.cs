using Compat.Security.Configuration;
using Compat.Text.Settings;

namespace Compat.Security.Tests;

public class ClientSettingsTests
{
    [Fact]
    public void A_client_checks_host_names_unless_the_algorithm_is_empty()
    {
        Assert.True(new TlsConfig(Client("ssl.truststore.type", "pem")).ChecksHosts);
        Assert.False(new TlsConfig(Client("ssl.endpoint.identification.algorithm", " ")).ChecksHosts);
    }

    [Fact]
    public void A_value_of_the_wrong_type_is_named_in_the_error() => Assert.Equal(
        "Invalid value soon for configuration sasl.login.refresh.buffer.seconds: Not a number of type SHORT",
        Assert.Throws<ConfigException>(() => OAuthConfig.From(Client("sasl.login.refresh.buffer.seconds", "soon"), isServed: false)).Message);

    [Fact]
    public void A_token_endpoint_must_be_in_the_allowed_list() => Assert.Contains(
        OAuthConfig.AllowedUrls,
        Assert.Throws<ConfigException>(() => OAuthConfig.From(Client("sasl.oauthbearer.token.endpoint.url", "file:///token"), isServed: false)).Message,
        StringComparison.Ordinal);

    private static SettingReader Client(string name, string value) => SettingReader.Of(new Dictionary<string, string> { [name] = value });
}
