using Compat.Platform;

namespace Compat.Security.Configuration;

/// <summary>How one listener checks tokens (OAUTHBEARER), and where this node has its own from. Holds secrets, so it is no record, which would print them.</summary>
public sealed class OAuthConfig(SecurityValues settings, KeysConfig? keys)
{
    /// <summary>The mechanism's name.</summary>
    public const string Mechanism = "OAUTHBEARER";

    /// <summary>The setting that names the URLs which may be read. Java has it as a system property.</summary>
    public const string AllowedUrls = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    /// <summary>The same for files that are no URLs.</summary>
    public const string AllowedFiles = "org.apache.kafka.sasl.oauthbearer.allowed.files";

    /// <summary>The setting with the URL of the key set.</summary>
    public const string KeysSetting = "sasl.oauthbearer.jwks.endpoint.url";

    private const string HandlerSetting = "sasl.server.callback.handler.class";
    private const string AudienceSetting = "sasl.oauthbearer.expected.audience";
    private const string IssuerSetting = "sasl.oauthbearer.expected.issuer";
    private const string Package = "org.apache.kafka.common.security.oauthbearer.";
    private const string UnsecuredPackage = $"{Package}internals.unsecured.";
    private const string SignedTokens = $"{Package}OAuthBearerValidatorCallbackHandler";
    private const string RequestedTokens = $"{Package}OAuthBearerLoginCallbackHandler";
    private const string SignatureValidator = $"{Package}BrokerJwtValidator";

    /// <summary>The classes of Kafka that check tokens and are built in.</summary>
    public static IReadOnlyList<string> ServerHandlers { get; } = [SignedTokens, $"{UnsecuredPackage}OAuthBearerUnsecuredValidatorCallbackHandler"];

    /// <summary>The classes of Kafka that supply tokens and are built in.</summary>
    public static IReadOnlyList<string> LoginHandlers { get; } = [RequestedTokens, $"{UnsecuredPackage}OAuthBearerUnsecuredLoginCallbackHandler"];

    /// <summary>The classes of Kafka that get tokens and are built in.</summary>
    public static IReadOnlyList<string> Retrievers { get; } =
        [$"{Package}DefaultJwtRetriever", $"{Package}ClientCredentialsJwtRetriever", $"{Package}FileJwtRetriever", $"{Package}JwtBearerJwtRetriever"];

    /// <summary>The classes of Kafka that check signatures and are built in.</summary>
    public static IReadOnlyList<string> Validators { get; } = [$"{Package}DefaultJwtValidator", SignatureValidator];

    /// <summary>Where the keys are with which tokens are signed; null if tokens have no signature.</summary>
    public KeysConfig? Keys { get; } = keys;

    /// <summary>Whether sasl.server.callback.handler.class names the validator of unsigned tokens.</summary>
    public bool AsksForUnsignedTokens { get; } = settings.Text(HandlerSetting) is not (null or SignedTokens);

    /// <summary>sasl.oauthbearer.expected.audience; empty for any.</summary>
    public IReadOnlyList<string> Audiences { get; } = settings.List(AudienceSetting);

    /// <summary>sasl.oauthbearer.expected.issuer; null for any.</summary>
    public string? Issuer { get; } = settings.Text(IssuerSetting);

    /// <summary>sasl.oauthbearer.clock.skew.seconds.</summary>
    public TimeSpan ClockSkew { get; } = settings.Seconds("sasl.oauthbearer.clock.skew.seconds");

    /// <summary>sasl.oauthbearer.scope.claim.name.</summary>
    public string ScopeClaim { get; } = settings.Text("sasl.oauthbearer.scope.claim.name") ?? "scope";

    /// <summary>sasl.oauthbearer.sub.claim.name.</summary>
    public string SubjectClaim { get; } = settings.Text("sasl.oauthbearer.sub.claim.name") ?? "sub";

    /// <summary>How this node asks for its own tokens; null if it makes them, without a signature.</summary>
    public TokenRequestConfig? Request { get; } = TokenRequestConfig.From(settings, RequestedTokens);

    /// <summary>When this node replaces its own token.</summary>
    public TokenRenewalConfig Renewal { get; } = new TokenRenewalConfig(
        settings.Fraction("sasl.login.refresh.window.factor"),
        settings.Fraction("sasl.login.refresh.window.jitter"),
        settings.Seconds("sasl.login.refresh.min.period.seconds"),
        settings.Seconds("sasl.login.refresh.buffer.seconds"));

    /// <summary>Reads the settings of a client or a listener.</summary>
    /// <param name="settings">The settings.</param>
    /// <param name="isServed">Whether a listener checks clients' tokens with them.</param>
    public static OAuthConfig From(SecurityValues settings, bool isServed)
    {
        string? handler = settings.Text(HandlerSetting);
        bool needsKeys = isServed && (handler is not null || settings.Text("sasl.oauthbearer.jwt.validator.class") == SignatureValidator);
        KeysConfig? keys = isServed && handler is null or SignedTokens ? KeysOf(settings, needsKeys) : null;
        if (keys is not null)
        {
            Require(settings.List(AudienceSetting).Length > 0, settings, AudienceSetting, "sasl.oauthbearer.allow.unverified.audience");
            Require(settings.Text(IssuerSetting) is not null, settings, IssuerSetting, "sasl.oauthbearer.allow.unverified.issuer");
        }

        return new OAuthConfig(settings, keys);
    }

    private static KeysConfig? KeysOf(SecurityValues settings, bool isRequired)
    {
        if (settings.Url(KeysSetting) is not { } url)
        {
            return isRequired ? throw settings.Invalid(KeysSetting, null, "tokens are to have a signature, so that its keys are needed") : null;
        }

        const string Refresh = "sasl.oauthbearer.jwks.endpoint.refresh.ms";
        return new KeysConfig(
            url,
            settings.Period(Refresh) ?? throw settings.Invalid(Refresh, $"{settings.Number(Refresh)}", "it must be at least 1"),
            settings.Backoff("sasl.oauthbearer.jwks.endpoint.retry.backoff"));
    }

    private static void Require(bool isSet, SecurityValues settings, string name, string waiver)
    {
        if (!isSet && !settings.Flag(waiver))
        {
            throw settings.Invalid(name, null, $"{KeysSetting} needs it, or else {waiver}=true");
        }
    }
}

/// <summary>Where the keys of an identity provider are, and how often they are read.</summary>
/// <param name="Url">sasl.oauthbearer.jwks.endpoint.url.</param>
/// <param name="Refresh">The time from one reading to the next.</param>
/// <param name="Backoff">The delays after failures.</param>
public sealed record KeysConfig(Uri Url, TimeSpan Refresh, Backoff Backoff);

/// <summary>When a node replaces its own token, as Kafka's clients do.</summary>
/// <param name="Share">The share of its life after which it is replaced.</param>
/// <param name="Jitter">The random part of that share.</param>
/// <param name="LeastPeriod">The shortest time between two.</param>
/// <param name="Buffer">The time before its end at which it is replaced at the latest.</param>
public sealed record TokenRenewalConfig(double Share, double Jitter, TimeSpan LeastPeriod, TimeSpan Buffer);
