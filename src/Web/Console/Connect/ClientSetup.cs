namespace Compat.Web.Console.Connect;

/// <summary>A client setting. Its value is a text, or the name of the environment variable that holds it.</summary>
public sealed record ClientSetting(string Name, string Value, bool IsVariable = false);

/// <summary>What a client needs to reach a listener. The console's examples and the instructions of <c>--secure</c> derive from it. It never has a secret.</summary>
/// <param name="BootstrapServers">The addresses, separated by commas.</param>
/// <param name="Authority">The file with the certificate to trust; null without TLS.</param>
/// <param name="Mechanism">The SASL mechanism; null without SASL.</param>
/// <param name="User">Who logs in; null if that is not known.</param>
public sealed record ClientSetup(string BootstrapServers, string? Authority, string? Mechanism, string? User)
{
    internal const string Plain = "PLAIN";
    internal const string OAuth = "OAUTHBEARER";

    /// <summary>The file with the client's own certificate and key, if the listener requires one.</summary>
    public string? Certificate { get; init; }

    /// <summary>librdkafka's settings for security.</summary>
    public List<ClientSetting> Librdkafka
    {
        get
        {
            List<ClientSetting> settings = Start("sasl.mechanisms");
            Add(settings, "ssl.ca.location", Authority);
            Add(settings, "ssl.certificate.location", Certificate);
            Add(settings, "ssl.key.location", Certificate);
            if (Mechanism == OAuth)
            {
                settings.Add(new("sasl.oauthbearer.method", "oidc"));
                settings.Add(TokenUrl);
                settings.Add(ClientId);
                settings.Add(ClientSecret);
            }
            else if (Mechanism is not null)
            {
                settings.Add(UserName);
                settings.Add(Password);
            }

            return settings;
        }
    }

    /// <summary>The Java client's settings for security, except <c>sasl.jaas.config</c>.</summary>
    public List<ClientSetting> Java
    {
        get
        {
            List<ClientSetting> settings = Start("sasl.mechanism");
            Add(settings, "ssl.truststore.type", Authority is null ? null : "PEM");
            Add(settings, "ssl.truststore.location", Authority);
            Add(settings, "ssl.keystore.type", Certificate is null ? null : "PEM");
            Add(settings, "ssl.keystore.location", Certificate);
            if (Mechanism == OAuth)
            {
                settings.Add(new("sasl.login.callback.handler.class", "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler"));
                settings.Add(TokenUrl);
            }

            return settings;
        }
    }

    /// <summary>The Java class that logs in.</summary>
    public string LoginModule =>
        "org.apache.kafka.common.security." + Mechanism switch { Plain => "plain.PlainLoginModule", OAuth => "oauthbearer.OAuthBearerLoginModule", _ => "scram.ScramLoginModule" };

    internal static ClientSetting Password => new("sasl.password", "KAFKA_PASSWORD", IsVariable: true);

    internal static ClientSetting Token => new("token", "KAFKA_TOKEN", IsVariable: true);

    internal static ClientSetting TokenUrl => new("sasl.oauthbearer.token.endpoint.url", "KAFKA_TOKEN_URL", IsVariable: true);

    internal static ClientSetting ClientId => new("sasl.oauthbearer.client.id", "KAFKA_CLIENT_ID", IsVariable: true);

    internal static ClientSetting ClientSecret => new("sasl.oauthbearer.client.secret", "KAFKA_CLIENT_SECRET", IsVariable: true);

    internal ClientSetting UserName => new("sasl.username", User ?? "KAFKA_USER", IsVariable: User is null);

    /// <summary>The addresses as a list of string literals.</summary>
    public string QuotedServers => string.Join(", ", Array.ConvertAll(BootstrapServers.Split(','), SourceText.Quoted));

    internal string Protocol => Mechanism is null ? Authority is null ? "PLAINTEXT" : "SSL" : Authority is null ? "SASL_PLAINTEXT" : "SASL_SSL";

    private List<ClientSetting> Start(string mechanismSetting)
    {
        List<ClientSetting> settings = [];
        Add(settings, "security.protocol", Mechanism is null && Authority is null ? null : Protocol);
        Add(settings, mechanismSetting, Mechanism);
        return settings;
    }

    private static void Add(List<ClientSetting> settings, string name, string? value)
    {
        if (value is not null)
        {
            settings.Add(new(name, value));
        }
    }
}
