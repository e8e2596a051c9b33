using Compat.Platform;

namespace Compat.Security.Configuration;

/// <summary>How a node gets its own tokens. Holds secrets, so it is no record, which would print them.</summary>
public sealed class TokenRequestConfig
{
    private const string Endpoint = "sasl.oauthbearer.token.endpoint.url";

    /// <summary>sasl.oauthbearer.token.endpoint.url: the identity provider, or a file with a token.</summary>
    public required Uri Url { get; init; }

    /// <summary>Whether the node shows an assertion in place of a password, as the grant type jwt-bearer has it.</summary>
    public required bool IsJwtBearer { get; init; }

    /// <summary>sasl.oauthbearer.client.credentials.client.id.</summary>
    public required string? ClientId { get; init; }

    /// <summary>sasl.oauthbearer.client.credentials.client.secret.</summary>
    public required string? ClientSecret { get; init; }

    /// <summary>sasl.oauthbearer.scope.</summary>
    public required string? Scope { get; init; }

    /// <summary>What the node signs to say who it is; null if it has a password for that.</summary>
    public required AssertionConfig? Assertion { get; init; }

    /// <summary>sasl.login.connect.timeout.ms; null if it is not set, or 0, which is no limit to Java.</summary>
    public required TimeSpan? ConnectTimeout { get; init; }

    /// <summary>sasl.login.read.timeout.ms; null if it is not set.</summary>
    public required TimeSpan? ReadTimeout { get; init; }

    /// <summary>The delays after failures. The longest delay also limits the total time of the retries.</summary>
    public required Backoff Backoff { get; init; }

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

        return new TokenRequestConfig
        {
            Url = url,
            IsJwtBearer = isJwtBearer,
            ClientId = settings.Text("sasl.oauthbearer.client.credentials.client.id"),
            ClientSecret = settings.Text("sasl.oauthbearer.client.credentials.client.secret"),
            Scope = settings.Text("sasl.oauthbearer.scope"),
            Assertion = url.IsFile ? null : AssertionConfig.From(settings, isJwtBearer),
            ConnectTimeout = settings.Period("sasl.login.connect.timeout.ms"),
            ReadTimeout = settings.Period("sasl.login.read.timeout.ms"),
            Backoff = settings.Backoff("sasl.login.retry.backoff"),
        };
    }
}

/// <summary>What a node signs to say who it is (RFC 7521). Holds a secret, so it is no record, which would print it.</summary>
public sealed class AssertionConfig
{
    /// <summary>sasl.oauthbearer.assertion.file: a ready one; null if it is made.</summary>
    public string? ReadyFile { get; private init; }

    /// <summary>sasl.oauthbearer.assertion.private.key.file.</summary>
    public string KeyFile { get; private init; } = "";

    /// <summary>sasl.oauthbearer.assertion.private.key.passphrase.</summary>
    public string? Passphrase { get; private init; }

    /// <summary>sasl.oauthbearer.assertion.algorithm: RS256 or ES256.</summary>
    public string Algorithm { get; private init; } = "";

    /// <summary>sasl.oauthbearer.assertion.template.file: claims and headers as JSON; null for none.</summary>
    public string? TemplateFile { get; private init; }

    /// <summary>The claims that the settings give.</summary>
    public IReadOnlyList<(string Name, string Value)> Claims { get; private init; } = [];

    /// <summary>Whether it has an id of its own.</summary>
    public bool HasId { get; private init; }

    /// <summary>For how long it is valid.</summary>
    public TimeSpan Life { get; private init; }

    /// <summary>How long before now it becomes valid, because clocks differ.</summary>
    public TimeSpan ValidBefore { get; private init; }

    internal static AssertionConfig? From(SecurityValues settings, bool isRequired)
    {
        if (settings.File("sasl.oauthbearer.assertion.file") is { } ready)
        {
            return new AssertionConfig { ReadyFile = ready };
        }

        if (!isRequired && settings.Text("sasl.oauthbearer.assertion.claim.iss") is null)
        {
            return null;
        }

        const string KeySetting = "sasl.oauthbearer.assertion.private.key.file";
        return new AssertionConfig
        {
            KeyFile = settings.File(KeySetting) ?? throw settings.Invalid(KeySetting, null, "an assertion is to be signed, so that a key is needed"),
            Passphrase = settings.Text("sasl.oauthbearer.assertion.private.key.passphrase"),
            Algorithm = settings.Text("sasl.oauthbearer.assertion.algorithm")!.ToUpperInvariant(),
            TemplateFile = settings.File("sasl.oauthbearer.assertion.template.file"),
            Claims =
            [
                .. new[]
                {
                    ("aud", settings.Text("sasl.oauthbearer.assertion.claim.aud")),
                    ("iss", settings.Text("sasl.oauthbearer.assertion.claim.iss")),
                    ("sub", settings.Text("sasl.oauthbearer.assertion.claim.sub")),
                }.Where(claim => claim.Item2 is not null).Select(claim => (claim.Item1, claim.Item2!)),
            ],
            HasId = settings.Flag("sasl.oauthbearer.assertion.claim.jti.include"),
            Life = settings.Seconds("sasl.oauthbearer.assertion.claim.exp.seconds"),
            ValidBefore = settings.Seconds("sasl.oauthbearer.assertion.claim.nbf.seconds"),
        };
    }
}
