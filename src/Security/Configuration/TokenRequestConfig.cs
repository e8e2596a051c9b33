using Compat.Platform;
using Compat.Text.Settings;
using static Compat.Security.Configuration.SecuritySettings;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Security.Configuration;

/// <summary>How a node or client requests its own tokens. It is not a record, because a record would print secrets.</summary>
public sealed class TokenRequestConfig(SettingReader read)
{
    private const string Endpoint = "sasl.oauthbearer.token.endpoint.url";
    private const string RequestedTokens = $"{OAuthConfig.Package}OAuthBearerLoginCallbackHandler";
    private const string UnsignedTokens = $"{OAuthConfig.Package}internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler";
    private const string DefaultRetriever = $"{OAuthConfig.Package}DefaultJwtRetriever";
    private const string CredentialsRetriever = $"{OAuthConfig.Package}ClientCredentialsJwtRetriever";
    private const string FileRetriever = $"{OAuthConfig.Package}FileJwtRetriever";
    private const string BearerRetriever = $"{OAuthConfig.Package}JwtBearerJwtRetriever";

    private readonly string? _handler = read.Class("sasl.login.callback.handler.class", null, OneClass(RequestedTokens, UnsignedTokens),
        "Class that supplies login credentials. By default, this node requests tokens if sasl.oauthbearer.token.endpoint.url is set, and creates its own otherwise.").OrNull();

    public TimeSpan? ConnectTimeout { get; } = TimeoutOf(read.IntIfSet("sasl.login.connect.timeout.ms", null, null,
        "Timeout in milliseconds for connecting to the identity provider."));

    public TimeSpan? ReadTimeout { get; } = TimeoutOf(read.IntIfSet("sasl.login.read.timeout.ms", null, null,
        "Timeout in milliseconds for a response from the identity provider."));

    /// <summary>The longest delay also limits the total time of the retries.</summary>
    public Backoff Backoff { get; } = BackoffOf(
        read.Long("sasl.login.retry.backoff.ms", 100, null, "Backoff in milliseconds before a failed login is retried."),
        read.Long("sasl.login.retry.backoff.max.ms", 10_000, null, "Maximum backoff in milliseconds between login attempts."));

    private readonly string _retriever = read.Class("sasl.oauthbearer.jwt.retriever.class", DefaultRetriever, OneClass(DefaultRetriever, CredentialsRetriever, FileRetriever, BearerRetriever),
        "Class that fetches tokens.");

    public string? Scope { get; } = read.Text("sasl.oauthbearer.scope", null, null,
        "Scope to request for a token.").OrNull();

    public string? ClientId { get; } = read.Text("sasl.oauthbearer.client.credentials.client.id", null, null,
        "Client id sent to the identity provider.").OrNull();

    public string? ClientSecret { get; } = read.Password("sasl.oauthbearer.client.credentials.client.secret",
        "Client secret sent to the identity provider.").OrNull();

    public bool EncodesCredentials { get; } = read.Bool("sasl.oauthbearer.header.urlencode", false,
        "Whether the client id and secret are form-encoded in the Authorization header, as RFC 6749 demands.");

    /// <summary>The assertion that identifies the node; null if it uses a password.</summary>
    public AssertionConfig? Assertion { get; private set; } = new(read);

    private readonly string? _url = read.Text(Endpoint, null, null,
        "URL of the identity provider's token endpoint.").OrNull();

    /// <summary>The identity provider, or a file with a token.</summary>
    public Uri Url { get; private set; } = null!;

    /// <summary>Whether the node sends an assertion instead of a password, with the grant type jwt-bearer.</summary>
    public bool IsJwtBearer => _retriever == BearerRetriever;

    /// <summary>Checks the settings against each other; null if the node requests no tokens.</summary>
    internal TokenRequestConfig? Resolve(AllowedSources allowed)
    {
        if (_handler == UnsignedTokens || (_handler is null && _url is null))
        {
            return null;
        }

        Uri url = allowed.Url(Endpoint, _url ?? throw new ConfigException(Endpoint, null, $"{SimpleName(RequestedTokens)} needs it"));
        if (url.IsFile ? _retriever is BearerRetriever or CredentialsRetriever : _retriever == FileRetriever)
        {
            throw new ConfigException(Endpoint, _url, $"{_retriever} does not support this kind of URL");
        }

        Url = url;
        Assertion = url.IsFile ? null : Assertion!.Resolve(allowed, IsJwtBearer);
        return this;
    }

    // In Java, 0 means no limit.
    private static TimeSpan? TimeoutOf(int? milliseconds) => milliseconds > 0 ? TimeSpan.FromMilliseconds(milliseconds.Value) : null;
}
