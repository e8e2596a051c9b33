using Compat.Platform;

namespace Compat.Security.Configuration;

/// <summary>How one listener checks tokens (OAUTHBEARER), and where this node has its own from. Holds secrets, so it is no record, which would print them.</summary>
public sealed class OAuthConfig
{
    /// <summary>The mechanism's name.</summary>
    public const string Mechanism = "OAUTHBEARER";

    /// <summary>The setting that names the URLs which may be read. Java has it as a system property.</summary>
    public const string AllowedUrls = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    /// <summary>The same for files that are no URLs.</summary>
    public const string AllowedFiles = "org.apache.kafka.sasl.oauthbearer.allowed.files";

    /// <summary>The setting with the URL of the key set.</summary>
    public const string KeysSetting = "sasl.oauthbearer.jwks.endpoint.url";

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
    public required KeysConfig? Keys { get; init; }

    /// <summary>Whether sasl.server.callback.handler.class names the validator of unsigned tokens.</summary>
    public required bool AsksForUnsignedTokens { get; init; }

    /// <summary>sasl.oauthbearer.expected.audience; empty for any.</summary>
    public required IReadOnlyList<string> Audiences { get; init; }

    /// <summary>sasl.oauthbearer.expected.issuer; null for any.</summary>
    public required string? Issuer { get; init; }

    /// <summary>sasl.oauthbearer.clock.skew.seconds.</summary>
    public required TimeSpan ClockSkew { get; init; }

    /// <summary>sasl.oauthbearer.scope.claim.name.</summary>
    public required string ScopeClaim { get; init; }

    /// <summary>sasl.oauthbearer.sub.claim.name.</summary>
    public required string SubjectClaim { get; init; }

    /// <summary>How this node asks for its own tokens; null if it makes them, without a signature.</summary>
    public required TokenRequestConfig? Request { get; init; }

    /// <summary>When this node replaces its own token.</summary>
    public required TokenRenewalConfig Renewal { get; init; }

    /// <summary>Reads the settings of a client or a listener.</summary>
    /// <param name="settings">The settings.</param>
    /// <param name="isServed">Whether a listener checks clients' tokens with them.</param>
    public static OAuthConfig From(SecurityValues settings, bool isServed)
    {
        string? handler = settings.Text("sasl.server.callback.handler.class");
        bool needsKeys = isServed && (handler is not null || settings.Text("sasl.oauthbearer.jwt.validator.class") == SignatureValidator);
        KeysConfig? keys = isServed && handler is (null or SignedTokens) ? KeysOf(settings, needsKeys) : null;
        string[] audiences = settings.List("sasl.oauthbearer.expected.audience");
        string? issuer = settings.Text("sasl.oauthbearer.expected.issuer");
        if (keys is not null)
        {
            Require(audiences.Length > 0, settings, "sasl.oauthbearer.expected.audience", "sasl.oauthbearer.allow.unverified.audience");
            Require(issuer is not null, settings, "sasl.oauthbearer.expected.issuer", "sasl.oauthbearer.allow.unverified.issuer");
        }

        return new OAuthConfig
        {
            Keys = keys,
            AsksForUnsignedTokens = handler is not (null or SignedTokens),
            Audiences = audiences,
            Issuer = issuer,
            ClockSkew = settings.Seconds("sasl.oauthbearer.clock.skew.seconds"),
            ScopeClaim = settings.Text("sasl.oauthbearer.scope.claim.name") ?? "scope",
            SubjectClaim = settings.Text("sasl.oauthbearer.sub.claim.name") ?? "sub",
            Request = TokenRequestConfig.From(settings, RequestedTokens),
            Renewal = new TokenRenewalConfig(
                settings.Fraction("sasl.login.refresh.window.factor"),
                settings.Fraction("sasl.login.refresh.window.jitter"),
                settings.Seconds("sasl.login.refresh.min.period.seconds"),
                settings.Seconds("sasl.login.refresh.buffer.seconds")),
        };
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
