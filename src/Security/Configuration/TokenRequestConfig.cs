using Compat.Platform;

namespace Compat.Security.Configuration;

/// <summary>How a node gets its own tokens. Holds secrets, so it is no record, which would print them.</summary>
public sealed class TokenRequestConfig(SecurityValues settings, Uri url, bool isJwtBearer)
{
    private const string Endpoint = "sasl.oauthbearer.token.endpoint.url";

    /// <summary>sasl.oauthbearer.token.endpoint.url: the identity provider, or a file with a token.</summary>
    public Uri Url { get; } = url;

    /// <summary>Whether the node shows an assertion in place of a password, as the grant type jwt-bearer has it.</summary>
    public bool IsJwtBearer { get; } = isJwtBearer;

    /// <summary>sasl.oauthbearer.client.credentials.client.id.</summary>
    public string? ClientId { get; } = settings.Text("sasl.oauthbearer.client.credentials.client.id");

    /// <summary>sasl.oauthbearer.client.credentials.client.secret.</summary>
    public string? ClientSecret { get; } = settings.Text("sasl.oauthbearer.client.credentials.client.secret");

    /// <summary>sasl.oauthbearer.scope.</summary>
    public string? Scope { get; } = settings.Text("sasl.oauthbearer.scope");

    /// <summary>What the node signs to say who it is; null if it has a password for that.</summary>
    public AssertionConfig? Assertion { get; } = url.IsFile ? null : AssertionConfig.From(settings, isJwtBearer);

    /// <summary>sasl.login.connect.timeout.ms; null if it is not set, or 0, which is no limit to Java.</summary>
    public TimeSpan? ConnectTimeout { get; } = settings.Period("sasl.login.connect.timeout.ms");

    /// <summary>sasl.login.read.timeout.ms; null if it is not set.</summary>
    public TimeSpan? ReadTimeout { get; } = settings.Period("sasl.login.read.timeout.ms");

    /// <summary>The delays after failures. The longest delay also limits the total time of the retries.</summary>
    public Backoff Backoff { get; } = settings.Backoff("sasl.login.retry.backoff");

    internal static TokenRequestConfig? From(SecurityValues settings, string requestingHandler)
    {
        string? handler = settings.Text("sasl.login.callback.handler.class");
        if (handler is not null && handler != requestingHandler)
        {
            return null;
        }

        if (settings.Url(Endpoint) is not { } url)
        {
            return handler is null ? null : throw settings.Invalid(Endpoint, null, $"{handler[(handler.LastIndexOf('.') + 1)..]} needs it");
        }

        string retriever = settings.Text("sasl.oauthbearer.jwt.retriever.class") ?? "";
        bool isJwtBearer = retriever.EndsWith(".JwtBearerJwtRetriever", StringComparison.Ordinal);
        if (url.IsFile ? isJwtBearer || retriever.EndsWith(".ClientCredentialsJwtRetriever", StringComparison.Ordinal) : retriever.EndsWith(".FileJwtRetriever", StringComparison.Ordinal))
        {
            throw settings.Invalid(Endpoint, url.OriginalString, $"{retriever} cannot ask it");
        }

        return new TokenRequestConfig(settings, url, isJwtBearer);
    }
}

/// <summary>What a node signs to say who it is (RFC 7521). Holds a secret, so it is no record, which would print it.</summary>
public sealed class AssertionConfig(SecurityValues settings, string? readyFile)
{
    private const string KeySetting = "sasl.oauthbearer.assertion.private.key.file";

    private static readonly string[] ClaimNames = ["aud", "iss", "sub"];

    /// <summary>sasl.oauthbearer.assertion.file: a ready one; null if it is made.</summary>
    public string? ReadyFile { get; } = readyFile;

    /// <summary>sasl.oauthbearer.assertion.private.key.file.</summary>
    public string KeyFile { get; } = readyFile is not null ? ""
        : settings.File(KeySetting) ?? throw settings.Invalid(KeySetting, null, "an assertion is to be signed, so that a key is needed");

    /// <summary>sasl.oauthbearer.assertion.private.key.passphrase.</summary>
    public string? Passphrase { get; } = settings.Text("sasl.oauthbearer.assertion.private.key.passphrase");

    /// <summary>sasl.oauthbearer.assertion.algorithm: RS256 or ES256.</summary>
    public string Algorithm { get; } = settings.Text("sasl.oauthbearer.assertion.algorithm")!.ToUpperInvariant();

    /// <summary>sasl.oauthbearer.assertion.template.file: claims and headers as JSON; null for none.</summary>
    public string? TemplateFile { get; } = readyFile is null ? settings.File("sasl.oauthbearer.assertion.template.file") : null;

    /// <summary>The claims that the settings give.</summary>
    public IReadOnlyList<(string Name, string Value)> Claims { get; } =
        [.. ClaimNames.Select(name => (Name: name, Value: settings.Text($"sasl.oauthbearer.assertion.claim.{name}")!)).Where(claim => claim.Value is not null)];

    /// <summary>Whether it has an id of its own.</summary>
    public bool HasId { get; } = settings.Flag("sasl.oauthbearer.assertion.claim.jti.include");

    /// <summary>For how long it is valid.</summary>
    public TimeSpan Life { get; } = settings.Seconds("sasl.oauthbearer.assertion.claim.exp.seconds");

    /// <summary>How long before now it becomes valid, because clocks differ.</summary>
    public TimeSpan ValidBefore { get; } = settings.Seconds("sasl.oauthbearer.assertion.claim.nbf.seconds");

    internal static AssertionConfig? From(SecurityValues settings, bool isRequired) =>
        settings.File("sasl.oauthbearer.assertion.file") is var ready && (ready is not null || isRequired || settings.Text("sasl.oauthbearer.assertion.claim.iss") is not null)
            ? new AssertionConfig(settings, ready)
            : null;
}
