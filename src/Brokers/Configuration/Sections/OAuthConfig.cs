using Compat.Log.Configuration;

namespace Compat.Brokers.Configuration;

/// <summary>How one listener checks tokens (OAUTHBEARER), and where this node has its own from. Holds secrets, so it is no record, which would print them.</summary>
internal sealed class OAuthConfig
{
    /// <summary>The mechanism's name.</summary>
    public const string Mechanism = "OAUTHBEARER";

    /// <summary>The setting that names the URLs which may be read. Java has it as a system property.</summary>
    public const string AllowedUrls = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

    /// <summary>The same for files that are no URLs.</summary>
    public const string AllowedFiles = "org.apache.kafka.sasl.oauthbearer.allowed.files";

    private const string Package = "org.apache.kafka.common.security.oauthbearer.";
    private const string UnsecuredPackage = $"{Package}internals.unsecured.";
    private const string SignedTokens = $"{Package}OAuthBearerValidatorCallbackHandler";
    private const string RequestedTokens = $"{Package}OAuthBearerLoginCallbackHandler";
    private const string SignatureValidator = $"{Package}BrokerJwtValidator";
    private const string KeysSetting = "sasl.oauthbearer.jwks.endpoint.url";
    private const string TokensSetting = "sasl.oauthbearer.token.endpoint.url";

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

    /// <summary>Whether keys are set for any listener. One without keys has then probably been overlooked.</summary>
    public required bool HasKeysElsewhere { get; init; }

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

    internal static OAuthConfig From(ConfigValues values, string listener, bool isServed)
    {
        var reader = new Reader(values, listener);
        string? handler = reader.Text("sasl.server.callback.handler.class");
        bool needsKeys = isServed && (handler is not null || reader.Text("sasl.oauthbearer.jwt.validator.class") == SignatureValidator);
        KeysConfig? keys = handler is null or SignedTokens ? KeysOf(reader, needsKeys) : null;
        string[] audiences = reader.Of<string[]>("sasl.oauthbearer.expected.audience") ?? [];
        string? issuer = reader.Text("sasl.oauthbearer.expected.issuer");
        if (isServed && keys is not null)
        {
            Require(audiences.Length > 0, reader, "sasl.oauthbearer.expected.audience", "sasl.oauthbearer.allow.unverified.audience");
            Require(issuer is not null, reader, "sasl.oauthbearer.expected.issuer", "sasl.oauthbearer.allow.unverified.issuer");
        }

        return new OAuthConfig
        {
            Keys = keys,
            AsksForUnsignedTokens = handler is not (null or SignedTokens),
            HasKeysElsewhere = values.ByListener<string>(KeysSetting).Count > 0,
            Audiences = audiences,
            Issuer = issuer,
            ClockSkew = TimeSpan.FromSeconds(reader.Of<int>("sasl.oauthbearer.clock.skew.seconds")),
            ScopeClaim = reader.Text("sasl.oauthbearer.scope.claim.name") ?? "scope",
            SubjectClaim = reader.Text("sasl.oauthbearer.sub.claim.name") ?? "sub",
            Request = TokenRequestConfig.From(reader, RequestedTokens),
            Renewal = new TokenRenewalConfig(
                reader.Of<double>("sasl.login.refresh.window.factor"),
                reader.Of<double>("sasl.login.refresh.window.jitter"),
                TimeSpan.FromSeconds(reader.Of<short>("sasl.login.refresh.min.period.seconds")),
                TimeSpan.FromSeconds(reader.Of<short>("sasl.login.refresh.buffer.seconds"))),
        };
    }

    private static KeysConfig? KeysOf(Reader reader, bool isRequired)
    {
        if (reader.Url(KeysSetting) is not { } url)
        {
            return isRequired ? throw new ConfigException(KeysSetting, null, "tokens are to have a signature, so that its keys are needed") : null;
        }

        long refreshMs = reader.Of<long>("sasl.oauthbearer.jwks.endpoint.refresh.ms");
        return refreshMs > 0
            ? new KeysConfig(
                url, ConfigTime.Milliseconds(refreshMs), reader.Pause("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms"),
                reader.Pause("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms"))
            : throw new ConfigException("sasl.oauthbearer.jwks.endpoint.refresh.ms", $"{refreshMs}", "it must be at least 1");
    }

    private static void Require(bool isSet, Reader reader, string name, string waiver)
    {
        if (!isSet && !reader.Of<bool>(waiver))
        {
            throw new ConfigException(name, null, $"{KeysSetting} needs it, or else {waiver}=true");
        }
    }

    /// <summary>Reads settings as they are for this mechanism at one listener.</summary>
    internal sealed class Reader(ConfigValues values, string listener)
    {
        // A pause of nothing would be a loop that never rests.
        private const long LeastPauseMs = 10;

        /// <summary>A value, or the default.</summary>
        public T? Of<T>(string name) => values.ForMechanism<T>(listener, Mechanism, name);

        /// <summary>A text without blanks around it; null if there is none.</summary>
        public string? Text(string name) => Of<string>(name)?.Trim() is { Length: > 0 } text ? text : null;

        /// <summary>A time between two attempts.</summary>
        public TimeSpan Pause(string name) => ConfigTime.Milliseconds(Math.Max(LeastPauseMs, Of<long>(name)));

        /// <summary>A URL that may be read; null if there is none.</summary>
        public Uri? Url(string name)
        {
            if (Text(name) is not { } text)
            {
                return null;
            }

            if (!Uri.TryCreate(text, UriKind.Absolute, out Uri? url) || url.Scheme is not ("http" or "https" or "file") || url.UserInfo.Length > 0
                || !text.StartsWith($"{url.Scheme}:", StringComparison.OrdinalIgnoreCase))
            {
                throw new ConfigException(name, url?.UserInfo.Length > 0 ? "[hidden]" : text, "it must be a URL with http, https or file, and without a user");
            }

            Allow(AllowedUrls, name, text);
            return url;
        }

        /// <summary>The path of a file that may be read; null if there is none.</summary>
        public string? File(string name)
        {
            if (Text(name) is { } path)
            {
                Allow(AllowedFiles, name, path);
                return path;
            }

            return null;
        }

        private void Allow(string allowed, string name, string value)
        {
            if (!(values.Optional<string>(allowed) ?? "").Split(',', StringSplitOptions.TrimEntries).Contains(value))
            {
                throw new ConfigException(name, value, $"it has to be named in {allowed} too");
            }
        }
    }
}

/// <summary>Where the keys of an identity provider are, and how often they are read.</summary>
/// <param name="Url">sasl.oauthbearer.jwks.endpoint.url.</param>
/// <param name="Refresh">The time from one reading to the next.</param>
/// <param name="Backoff">The time after a first failure.</param>
/// <param name="LongestBackoff">The longest time after a failure.</param>
internal sealed record KeysConfig(Uri Url, TimeSpan Refresh, TimeSpan Backoff, TimeSpan LongestBackoff);

/// <summary>When a node replaces its own token, as Kafka's clients do.</summary>
/// <param name="Share">The share of its life after which it is replaced.</param>
/// <param name="Jitter">The random part of that share.</param>
/// <param name="LeastPeriod">The shortest time between two.</param>
/// <param name="Buffer">The time before its end at which it is replaced at the latest.</param>
internal sealed record TokenRenewalConfig(double Share, double Jitter, TimeSpan LeastPeriod, TimeSpan Buffer);
