using System.Globalization;
using Compat.Brokers.Configuration;
using Compat.Brokers.Security;
using Compat.Brokers.Transport;
using Compat.Platform.Network;
using Compat.Replication.Metadata;
using Compat.Security.Configuration;
using Compat.Security.Kerberos;
using Compat.Security.OAuth;
using Compat.Security.Tls;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Hosting.Modules;

/// <summary>TLS and SASL for the listeners. A node with only PLAINTEXT listeners does not create it.</summary>
internal sealed partial class SecurityModule
{
    private readonly BrokerOptions _options;
    private readonly ILogger _logger;
    private readonly CredentialStore _credentials;
    private readonly HandshakeWatch _handshakes;
    private readonly Dictionary<string, SecuredListener> _listeners = new(StringComparer.Ordinal);
    private Func<MetadataImage> _image = static () => MetadataImage.Empty;

    private SecurityModule(BrokerOptions options, SecurityConfig config)
    {
        _options = options;
        _logger = options.Loggers.CreateLogger<SecurityModule>();
        _handshakes = new HandshakeWatch(options.Time, _logger);
        _credentials = new CredentialStore(() => _image(), options.Config.Tokens, options.Time);
        HashSet<string> served = [.. options.Config.Listeners.Listeners.Concat(options.Config.Listeners.ControllerListeners).Select(listener => listener.Name)];
        foreach ((string name, ListenerSecurityConfig listener) in config.ByListener)
        {
            try
            {
                if (listener.Sasl?.Enabled.Contains(KerberosIdentity.Mechanism) == true)
                {
                    KerberosEnvironment.Apply(config.SystemProperties);
                }

                TlsSettings? tls = listener.Tls is null ? null
                    : new TlsSettings(name, listener.Tls, served.Contains(name), options.Files, options.Time, _logger, rules => PrincipalRules.Parse(rules).Apply);
                var oauth = new OAuthParts(name, options.Files, options.Time, _logger);
                _listeners[name] = new SecuredListener(listener, tls, JaasFile.Read(config, options.Files), _credentials, oauth, options.Time, options.ClientTime);
                if (served.Contains(name) && listener.Sasl is { OAuth.Keys: null } sasl && sasl.Enabled.Contains(OAuthConfig.Mechanism))
                {
                    LogUnsecuredTokens(name);
                }

                if (_listeners[name].KerberosProblem is { } problem)
                {
                    LogNoKerberos(name, problem);
                }

                if (config.JaasFile is { } file && listener.Sasl?.SharedJaas is { } shared)
                {
                    LogFileWins(name, file, shared.Name);
                }
            }
            catch (Exception e) when (e is StoreException or FormatException or IOException)
            {
                if (!served.Contains(name) && !listener.NeedsOwnLogin)
                {
                    // The only controller may share its file with the brokers, whose stores are on other machines.
                    LogNoLogin(name, e.Message);
                    continue;
                }

                throw new BrokerStartException($"listener {name} uses {SecurityProtocols.NameOf(listener.Protocol)}, which cannot be set up: {e.Message}", e);
            }
        }
    }

    /// <summary>The listeners that are not PLAINTEXT, by name.</summary>
    public IReadOnlyDictionary<string, SecuredListener> Listeners => _listeners;

    /// <summary>Creates the module; null if all listeners are PLAINTEXT.</summary>
    /// <exception cref="BrokerStartException">A store or login module cannot be used. No listener opens without its protection.</exception>
    public static SecurityModule? Create(BrokerOptions options) => WithPresentUsers(options.Config, options).Security is { } config ? new SecurityModule(options, config) : null;

    /// <summary>Sets the metadata in which users are looked up.</summary>
    public void Follow(Func<MetadataImage> image) => _image = image;

    /// <summary>Starts to fetch the keys of identity providers.</summary>
    public void Start()
    {
        foreach (SecuredListener listener in _listeners.Values)
        {
            listener.OAuth.Begin();
        }
    }

    /// <summary>Stops fetching them.</summary>
    public void Stop()
    {
        foreach (SecuredListener listener in _listeners.Values)
        {
            listener.OAuth.Dispose();
        }
    }

    /// <summary>The dialer for a listener of other nodes.</summary>
    public IChannelDialer Secure(IChannelDialer dialer, string listenerName) =>
        Find(listenerName) is { } listener
            ? _handshakes.Watch(listener.Secure(dialer, _options.Config.Node.NodeId.ToString(CultureInfo.InvariantCulture)))
            : dialer;

    /// <summary>The security of a local listener; null if it is PLAINTEXT.</summary>
    public IListenerSecurity? Of(string listenerName, VersionsAnswer versions) =>
        Find(listenerName) is { } listener ? new ListenerSecurity(listener.Tls, listener.Sasl, versions) : null;

    /// <summary>Checks changed settings against the listener's current stores and login modules. Returns the problem, or null.</summary>
    public string? FindProblem(BrokerConfig changed, string listenerName)
    {
        if (!_listeners.TryGetValue(listenerName, out SecuredListener? listener) || changed.Security?.ByListener.GetValueOrDefault(listenerName) is not { } config)
        {
            return null;
        }

        try
        {
            if (config.Tls is { } tls)
            {
                listener.Tls?.Validate(tls, config.IsBetweenNodes);
            }

            using var oauth = new OAuthParts(listenerName, _options.Files, _options.Time, _logger);
            _ = new SecuredListener(config, tls: null, JaasFile.Read(changed.Security, _options.Files), _credentials, oauth, _options.Time);
            return null;
        }
        catch (Exception e) when (e is StoreException or FormatException or IOException)
        {
            return e.Message;
        }
    }

    /// <summary>Applies changed settings. If they are unusable, the previous ones stay active.</summary>
    public void Apply(BrokerConfig config)
    {
        config = WithPresentUsers(config, _options);
        foreach ((string name, ListenerSecurityConfig changed) in config.Security?.ByListener ?? new Dictionary<string, ListenerSecurityConfig>())
        {
            if (!_listeners.TryGetValue(name, out SecuredListener? listener))
            {
                continue;
            }

            try
            {
                if (changed.Tls is { } tls)
                {
                    listener.Tls?.Apply(tls);
                }

                listener.ApplySasl(changed, JaasFile.Read(config.Security!, _options.Files));
            }
            catch (Exception e) when (e is StoreException or FormatException or IOException)
            {
                LogNotApplied(name, e.Message);
            }
        }
    }

    /// <summary>The controller listener of a discovered quorum has no settings. It shares the certificates and users of the inter-broker listener.</summary>
    public SecuredListener? Find(string listenerName) => _listeners.GetValueOrDefault(
        _options.Config.Quorum.IsDiscovered && listenerName == DiscoveredQuorum.ListenerName ? _options.Config.Listeners.InterBrokerListenerName : listenerName);

    private static BrokerConfig WithPresentUsers(BrokerConfig config, BrokerOptions options) =>
        options.LoginModules?.Invoke() is { } modules && modules != config.Static.GetValueOrDefault("sasl.jaas.config") ? config.With("sasl.jaas.config", modules) : config;

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Listener} accepts tokens without a signature, so any client can claim any name, because sasl.oauthbearer.jwks.endpoint.url is not set")]
    private partial void LogUnsecuredTokens(string listener);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Listener} prefers the login modules of {File} to those of {Setting}, which Apache Kafka ignores because it names no mechanism")]
    private partial void LogFileWins(string listener, string file, string setting);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Listener} refuses Kerberos logins until this is fixed: {Problem}")]
    private partial void LogNoKerberos(string listener, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "This controller has no login for the brokers' listener {Listener}, so it cannot compare their logs after damage: {Problem}")]
    private partial void LogNoLogin(string listener, string problem);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Listener} keeps its previous security settings, because the new settings cannot be used: {Problem}")]
    private partial void LogNotApplied(string listener, string problem);
}
