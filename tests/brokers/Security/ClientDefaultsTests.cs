using Compat.Brokers.Configuration;
using Compat.Brokers.Tests.Configuration;
using Compat.Security.Configuration;
using Compat.Text.Settings;

namespace Compat.Brokers.Tests.Security;

/// <summary>A client and a listener read the same declarations from different sources.</summary>
public class ClientDefaultsTests
{
    [Fact]
    public void A_client_has_the_defaults_of_a_listener()
    {
        Dictionary<string, string> settings = new()
        {
            ["sasl.oauthbearer.token.endpoint.url"] = "https://identity.test/token",
            [OAuthConfig.AllowedUrls] = "https://identity.test/token",
            ["sasl.oauthbearer.assertion.file"] = "assertion",
            [OAuthConfig.AllowedFiles] = "assertion",
        };
        ListenerSecurityConfig listener = TestConfig.Load(
            ["listeners=SASL_SSL://:9092", "inter.broker.listener.name=SASL_SSL", "sasl.enabled.mechanisms=OAUTHBEARER", .. settings.Select(each => $"{each.Key}={each.Value}")])
            .Security!.ByListener["SASL_SSL"];
        SettingReader client = SettingReader.Of(settings);

        Assert.Equal(listener.Tls, new TlsConfig(client));
        Assert.Equal(listener.Sasl!.OAuth!.Renewal, OAuthConfig.From(client, isServed: false).Renewal);
        Assert.Equivalent(listener.Sasl.OAuth.Request!.Assertion, OAuthConfig.From(client, isServed: false).Request!.Assertion, strict: true);
        Assert.Equal(listener.Sasl.OAuth.Request.Backoff, OAuthConfig.From(client, isServed: false).Request!.Backoff);
    }
}
