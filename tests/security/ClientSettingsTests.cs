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

    [Theory]
    [InlineData("file:/run/my%20token")]
    [InlineData("file:///run/my%20token")]
    public void A_file_URL_needs_no_host(string url)
    {
        Dictionary<string, string> settings = new()
        {
            [OAuthConfig.AllowedUrls] = url,
            [OAuthConfig.KeysSetting] = url,
            ["sasl.oauthbearer.token.endpoint.url"] = url,
            ["sasl.oauthbearer.expected.audience"] = "kafka",
            ["sasl.oauthbearer.expected.issuer"] = "provider",
        };

        var config = OAuthConfig.From(SettingReader.Of(settings), isServed: true);

        Assert.Equal(("/run/my token", "/run/my token"), (config.Keys!.Url.LocalPath, config.Request!.Url.LocalPath));
    }

    private static SettingReader Client(string name, string value) => SettingReader.Of(new Dictionary<string, string> { [name] = value });
}
