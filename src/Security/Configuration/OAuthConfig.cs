using Compat.Platform;
using Compat.Text.Settings;
using static Compat.Security.Configuration.SecuritySettings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Security.Configuration;

/// <summary>How a listener validates OAUTHBEARER tokens, and how a node or client gets its own. It is not a record, because a record would print secrets.</summary>
public sealed class OAuthConfig(SettingReader read)
{
    /// <summary>The mechanism's name.</summary>
    public const string Mechanism = "OAUTHBEARER";

    /// <summary>The setting that lists the URLs that may be read. Java has it as a system property.</summary>
    public const string AllowedUrls = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    /// <summary>The same for files.</summary>
    public const string AllowedFiles = "org.apache.kafka.sasl.oauthbearer.allowed.files";

    /// <summary>The setting with the URL of the key set.</summary>
    public const string KeysSetting = "sasl.oauthbearer.jwks.endpoint.url";

    internal const string Package = "org.apache.kafka.common.security.oauthbearer.";

    private const string SignedTokens = $"{Package}OAuthBearerValidatorCallbackHandler";
    private const string UnsignedTokens = $"{Package}internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler";
    private const string DefaultValidator = $"{Package}DefaultJwtValidator";
    private const string SignatureValidator = $"{Package}BrokerJwtValidator";

    private readonly string? _handler = read.Class("sasl.server.callback.handler.class", null, OneClass(SignedTokens, UnsignedTokens),
        "Class that validates credentials. By default, tokens must be signed if sasl.oauthbearer.jwks.endpoint.url is set, and need no signature otherwise.").OrNull();

    private readonly string _validator = read.Class("sasl.oauthbearer.jwt.validator.class", DefaultValidator, OneClass(DefaultValidator, SignatureValidator),
        "Class that validates tokens.");

    public string ScopeClaim { get; } = read.Text("sasl.oauthbearer.scope.claim.name", "scope", null,
        "Claim that holds the scope.").OrNull() ?? "scope";

    public string SubjectClaim { get; } = read.Text("sasl.oauthbearer.sub.claim.name", "sub", null,
        "Claim that holds the subject.").OrNull() ?? "sub";

    private readonly string? _keysUrl = read.Text(KeysSetting, null, null,
        "URL of the identity provider's key set (JWKS).").OrNull();

    private readonly long _refreshMs = read.Long("sasl.oauthbearer.jwks.endpoint.refresh.ms", 3_600_000, null,
        "Interval in milliseconds between refreshes of the key set.");

    private readonly Backoff _backoff = BackoffOf(
        read.Long("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", 100, null, "Backoff in milliseconds before a failed read of the key set is retried."),
        read.Long("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", 10_000, null, "Maximum backoff in milliseconds between attempts to read the key set."));

    public TimeSpan ClockSkew { get; } = TimeSpan.FromSeconds(read.Int("sasl.oauthbearer.clock.skew.seconds", 30, null,
        "Allowed clock skew in seconds for token validation."));

    private readonly bool _allowsAnyAudience = read.Bool("sasl.oauthbearer.allow.unverified.audience", false,
        "Whether the broker may accept tokens without checking their audience.");

    public IReadOnlyList<string> Audiences { get; } = read.List("sasl.oauthbearer.expected.audience", "", ListOf(true, false),
        "Accepted token audiences.");

    private readonly bool _allowsAnyIssuer = read.Bool("sasl.oauthbearer.allow.unverified.issuer", false,
        "Whether the broker may accept tokens without checking their issuer.");

    public string? Issuer { get; } = read.Text("sasl.oauthbearer.expected.issuer", null, null,
        "Required token issuer.").OrNull();

    public string? TokenType { get; } = read.Text("sasl.oauthbearer.expected.token.type", null, null,
        "Required value of a signed token's claim typ, or else token_type. With Keycloak, Bearer excludes ID tokens. If not set, the type is not checked.").OrNull();

    public TokenRenewalConfig Renewal { get; } = new(
        read.PerBroker.Number("sasl.login.refresh.window.factor", 0.8, null, "Fraction of a credential's lifetime after which it is renewed."),
        read.PerBroker.Number("sasl.login.refresh.window.jitter", 0.05, null, "Random jitter applied to sasl.login.refresh.window.factor."),
        TimeSpan.FromSeconds(read.PerBroker.Short("sasl.login.refresh.min.period.seconds", 60, null, "Minimum time in seconds between credential renewals.")),
        TimeSpan.FromSeconds(read.PerBroker.Short("sasl.login.refresh.buffer.seconds", 300, null, "Minimum time in seconds between a credential's renewal and its expiry.")));

    /// <summary>The source of the keys that sign tokens; null if tokens have no signature.</summary>
    public KeysConfig? Keys { get; private set; }

    /// <summary>How this node requests its own tokens; null if it creates unsigned ones.</summary>
    public TokenRequestConfig? Request { get; private set; }

    /// <summary>Whether sasl.server.callback.handler.class names the validator of unsigned tokens.</summary>
    public bool AsksForUnsignedTokens => _handler == UnsignedTokens;

    /// <summary>Reads and checks the settings of a client or a listener.</summary>
    /// <param name="read">The settings.</param>
    /// <param name="isServed">Whether a listener validates clients' tokens with them.</param>
    /// <param name="process">The source of the allowed URLs and files, which a listener cannot override; null for <paramref name="read"/>.</param>
    /// <exception cref="ConfigException">A value is invalid or contradicts another.</exception>
    public static OAuthConfig From(SettingReader read, bool isServed, SettingReader? process = null)
    {
        var allowed = new AllowedSources(process ?? read);
        var config = new OAuthConfig(read);
        config.Keys = isServed && !config.AsksForUnsignedTokens ? config.ResolveKeys(allowed) : null;
        config.Request = new TokenRequestConfig(read).Resolve(allowed);
        return config;
    }

    private KeysConfig? ResolveKeys(AllowedSources allowed)
    {
        if (_keysUrl is null)
        {
            if (_handler is null && _validator != SignatureValidator)
            {
                return null;
            }

            throw new ConfigException(KeysSetting, null, "it is required to validate signed tokens");
        }

        var keys = new KeysConfig(allowed.Url(KeysSetting, _keysUrl), ConfigTime.Milliseconds(_refreshMs), _backoff);
        if (_refreshMs <= 0)
        {
            throw new ConfigException("sasl.oauthbearer.jwks.endpoint.refresh.ms", $"{_refreshMs}", "it must be at least 1");
        }

        if (Audiences.Count == 0 && !_allowsAnyAudience)
        {
            throw Missing("audience");
        }

        if (Issuer is null && !_allowsAnyIssuer)
        {
            throw Missing("issuer");
        }

        return keys;

        static ConfigException Missing(string claim) =>
            new($"sasl.oauthbearer.expected.{claim}", null, $"{KeysSetting} needs it, or else sasl.oauthbearer.allow.unverified.{claim}=true");
    }
}

/// <summary>Where the keys of an identity provider are, and how often they are read.</summary>
/// <param name="Url">sasl.oauthbearer.jwks.endpoint.url.</param>
/// <param name="Refresh">The interval between refreshes.</param>
/// <param name="Backoff">The delays after failures.</param>
public sealed record KeysConfig(Uri Url, TimeSpan Refresh, Backoff Backoff);

/// <summary>When a node replaces its own token, as Kafka's clients do.</summary>
/// <param name="Share">The fraction of its lifetime after which it is replaced.</param>
/// <param name="Jitter">The random part of that fraction.</param>
/// <param name="MinPeriod">The minimum time between renewals.</param>
/// <param name="Buffer">The minimum time between the renewal and the expiry.</param>
public sealed record TokenRenewalConfig(double Share, double Jitter, TimeSpan MinPeriod, TimeSpan Buffer);
