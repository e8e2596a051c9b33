using Compat.Platform.Files;
using Compat.Security.Configuration;
using Compat.Security.Jaas;
using Compat.Security.Tls;
using Compat.Text.Settings;
using Microsoft.Extensions.Logging;

namespace Compat.Security.OAuth;

/// <summary>Creates a listener's OAUTHBEARER components from its settings. Fetched keys survive a change of other settings.</summary>
/// <param name="name">The listener.</param>
/// <param name="files">The files that settings name.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Logs failures to read the keys.</param>
public sealed class OAuthParts(string name, SettingFiles files, TimeProvider time, ILogger logger) : IDisposable
{
    private const string ExtensionPrefix = "extension_";
    private const string UnsecuredExtensionPrefix = "unsecuredLoginExtension_";

    private static readonly IReadOnlyDictionary<string, string> NoOptions = new Dictionary<string, string>().AsReadOnly();

    private (KeysConfig Config, TlsConfig? Tls)? _keysOf;
    private IKeySource? _keys;

    /// <summary>Creates the validator of clients' tokens.</summary>
    /// <exception cref="FormatException">An option of the login module, or a key set, cannot be used.</exception>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public ITokenCheck CheckOf(OAuthConfig config, JaasEntry? module)
    {
        if (config.Keys is not { } keys)
        {
            return new UnsecuredTokens(module?.Options ?? NoOptions, time);
        }

        TlsConfig? tls = TlsOf(keys.Url, module);
        if (_keys is null || _keysOf != (keys, tls))
        {
            var former = _keys as FetchedKeys;
            _keys = keys.Url.IsFile ? new KeyFile(files, keys.Url.LocalPath) : new FetchedKeys(keys, ClientOf(tls), time, logger);
            _keysOf = (keys, tls);
            former?.Dispose();
        }

        return new SignedTokens(config, _keys, time);
    }

    /// <summary>Starts to fetch keys, so that the first client need not wait for them.</summary>
    public void Begin() => (_keys as FetchedKeys)?.Begin();

    /// <summary>The source of this node's own tokens, for its logins to other nodes.</summary>
    /// <exception cref="FormatException">The settings do not identify the node.</exception>
    public TokenSource TokensOf(OAuthConfig config, JaasEntry? module)
    {
        IReadOnlyDictionary<string, string> options = module?.Options ?? NoOptions;
        TokenRequestConfig? request = config.Request;
        ITokenRetriever retriever = request is null ? new OwnTokens(options, time)
            : request.Url.IsFile ? new TokenFile(files, request.Url.LocalPath)
            : new TokenEndpoint(
                request, options, ClientOf(TlsOf(request.Url, module), request), request.Assertion is { } assertion ? new Assertion(assertion, files, time) : null, time);
        string prefix = request is null ? UnsecuredExtensionPrefix : ExtensionPrefix;
        (string Name, string Value)[] extensions =
            [.. options.Where(option => option.Key.StartsWith(prefix, StringComparison.Ordinal)).Select(option => (option.Key[prefix.Length..], option.Value))];
        return extensions.All(extension => OAuthMessage.IsExtension(extension.Name, extension.Value) && extension.Name != "auth")
            ? new TokenSource(retriever, config.Renewal, extensions, time)
            : throw new FormatException($"the name of a SASL extension ({prefix}*) must have only letters, and its value only printable ASCII characters");
    }

    /// <summary>Stops refreshing the keys.</summary>
    public void Dispose() => (_keys as FetchedKeys)?.Dispose();

    private ProviderClient ClientOf(TlsConfig? tls, TokenRequestConfig? request = null) =>
        new(tls is null ? null : new TlsSettings($"The identity provider of {name}", tls, isServed: false, files, time, logger), time, request?.ConnectTimeout, request?.ReadTimeout);

    /// <summary>The trust settings for https: the login module's <c>ssl.*</c> options as in Kafka, or else the operating system's.</summary>
    private TlsConfig? TlsOf(Uri url, JaasEntry? module)
    {
        try
        {
            return url.Scheme == "https" ? new TlsConfig(SettingReader.Of(module?.Options ?? NoOptions)) : null;
        }
        catch (FormatException e)
        {
            throw new FormatException($"a login module has an invalid option: {e.Message}", e);
        }
    }
}
