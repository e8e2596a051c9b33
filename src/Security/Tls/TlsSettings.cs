using System.Globalization;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Compat.Platform;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Security.Configuration;
using Microsoft.Extensions.Logging;

namespace Compat.Security.Tls;

/// <summary>
/// A listener's TLS state, for its own clients and for connections to the same listener of other nodes. Changed stores are reloaded, so a
/// new certificate needs no restart. If a reload fails, the previous stores stay active.
/// </summary>
public sealed partial class TlsSettings
{
    /// <summary>The reason for refusing a peer without a certificate.</summary>
    internal const string NoCertificate = "it showed no certificate";

    private static readonly TimeSpan ReloadCheckInterval = TimeSpan.FromSeconds(10);

    private readonly string _listener;
    private readonly bool _isServed;
    private readonly SettingFiles _files;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Func<string, Func<string, string?>> _parseRules;

    // Guards changes of _wanted and _loaded.
    private readonly Lock _lock = new();
    private volatile Loaded _loaded;
    private volatile Wanted _wanted;
    private long _checkedAt;

    /// <summary>Reads the stores. A listener passes <c>parseRules</c>, which turns ssl.principal.mapping.rules into a function from name to user.</summary>
    /// <exception cref="StoreException">A store cannot be used.</exception>
    public TlsSettings(string listener, TlsConfig config, bool isServed, SettingFiles files, TimeProvider time, ILogger logger, Func<string, Func<string, string?>>? parseRules = null)
    {
        _parseRules = parseRules ?? (_ => name => name);
        _listener = listener;
        _isServed = isServed;
        _files = files;
        _time = time;
        _logger = logger;
        _checkedAt = time.GetTimestamp();
        _wanted = Want(config);
        _loaded = Load(config);
        WarnIfNotValid();
    }

    /// <summary>The current trust store.</summary>
    internal TrustAnchors Anchors => _loaded.Anchors;

    /// <summary>The current ssl.client.auth.</summary>
    public ClientCertificates ClientCertificates => _loaded.Config.ClientCertificates;

    /// <summary>The options for the next client's handshake.</summary>
    public SslServerAuthenticationOptions ForServer()
    {
        MaybeReload();
        return _loaded.Server;
    }

    /// <summary>The options for a handshake with another node.</summary>
    public SslClientAuthenticationOptions ForClient(string host)
    {
        MaybeReload();
        Loaded loaded = _loaded;
        return new SslClientAuthenticationOptions
        {
            TargetHost = host,
            AllowTlsResume = false,
            ClientCertificateContext = loaded.Server.ServerCertificateContext,
            EnabledSslProtocols = loaded.Server.EnabledSslProtocols,
            CipherSuitesPolicy = loaded.Server.CipherSuitesPolicy,
            CertificateChainPolicy = loaded.Server.CertificateChainPolicy,
        };
    }

    /// <summary>Checks that a change of the settings could be applied.</summary>
    /// <param name="config">The new settings.</param>
    /// <param name="isBetweenNodes">Whether nodes connect to this listener, and so have to keep trusting its certificate.</param>
    /// <exception cref="StoreException">The change cannot be applied.</exception>
    public void Validate(TlsConfig config, bool isBetweenNodes)
    {
        Loaded changed = Load(config);
        if (isBetweenNodes && _loaded.TrustsItself && !changed.TrustsItself)
        {
            throw new StoreException("brokers would no longer trust each other, because the trust store does not accept the key store's certificate; add its issuer to the trust store first");
        }
    }

    /// <summary>Applies a change of the settings, and of the files that they name.</summary>
    public void Apply(TlsConfig config)
    {
        Wanted wanted = Want(config);
        if (wanted != _wanted)
        {
            Reload(wanted, before: null);
        }
    }

    /// <summary>The principal of a certificate; null if no mapping rule matches its name.</summary>
    public Principal? PrincipalOf(X509Certificate? certificate)
    {
        if (certificate is null || _loaded.Config.ClientCertificates == ClientCertificates.None)
        {
            return Principal.Anonymous;
        }

        string name = DistinguishedName.Format(new X500DistinguishedName(((X509Certificate2)certificate).SubjectName.RawData));
        return _loaded.UserOf(name) is { } mapped ? new Principal(Principal.Anonymous.Type, mapped) : null;
    }

    /// <summary>When this node's certificate or one of its intermediate issuers ends; null without a certificate.</summary>
    public DateTimeOffset? FindExpiry()
    {
        MaybeReload();
        return _loaded.Server.ServerCertificateContext is { } own
            ? own.IntermediateCertificates.Append(own.TargetCertificate).Min(certificate => certificate.NotAfter.ToUniversalTime())
            : null;
    }

    /// <summary>When this node's certificate expired or becomes valid; null if it is valid now. Otherwise no peer trusts it.</summary>
    public string? ValidityProblem()
    {
        DateTime now = _time.GetUtcNow().UtcDateTime;
        return _loaded.Server.ServerCertificateContext?.TargetCertificate is not { } own ? null
            : own.NotAfter.ToUniversalTime() < now ? string.Create(CultureInfo.InvariantCulture, $"expired on {own.NotAfter.ToUniversalTime():yyyy-MM-dd HH:mm} UTC")
            : own.NotBefore.ToUniversalTime() > now ? string.Create(CultureInfo.InvariantCulture, $"becomes valid on {own.NotBefore.ToUniversalTime():yyyy-MM-dd HH:mm} UTC")
            : null;
    }

    /// <summary>Why the peer's certificate is rejected; null if it is accepted, or is absent and optional.</summary>
    public string? FindProblem(X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors, bool isServer)
    {
        Loaded loaded = _loaded;
        if (certificate is null)
        {
            return isServer && loaded.Config.ClientCertificates != ClientCertificates.Required ? null : NoCertificate;
        }

        if (!isServer && loaded.Config.ChecksHosts && errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
        {
            return "its certificate is for another host (ssl.endpoint.identification.algorithm)";
        }

        X509ChainStatusFlags faults = X509ChainStatusFlags.NoError;
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors))
        {
            faults = chain is null ? X509ChainStatusFlags.PartialChain : loaded.Anchors.FaultsOf(chain);
        }

        return faults == X509ChainStatusFlags.NoError ? null : TrustAnchors.Describe(faults);
    }

    private void MaybeReload()
    {
        long checkedAt = Interlocked.Read(ref _checkedAt);
        if (_time.GetElapsedTime(checkedAt) < ReloadCheckInterval || Interlocked.CompareExchange(ref _checkedAt, _time.GetTimestamp(), checkedAt) != checkedAt)
        {
            return;
        }

        Wanted before = _wanted;
        Wanted wanted = Want(before.Config);
        if (wanted != before)
        {
            Reload(wanted, before);
        }
    }

    /// <summary>
    /// Reloads the stores, unless a newer request has superseded this one. The modification times were taken before the read, so a file
    /// that was still being written is reloaded again later.
    /// </summary>
    /// <param name="wanted">The settings and file versions to load.</param>
    /// <param name="before">The request that must still be current; null after a change of the settings, which always applies.</param>
    private void Reload(Wanted wanted, Wanted? before)
    {
        lock (_lock)
        {
            if (before is not null && !ReferenceEquals(_wanted, before))
            {
                return;
            }

            _wanted = wanted;
        }

        try
        {
            Loaded loaded = Load(wanted.Config);
            lock (_lock)
            {
                if (!ReferenceEquals(_wanted, wanted))
                {
                    return;
                }

                _loaded = loaded;
            }

            LogReloaded(_listener, wanted.Config.KeyStore);
            WarnIfNotValid();
        }
        catch (StoreException e)
        {
            LogNotReloaded(_listener, e.Message);
        }
    }

    private void WarnIfNotValid()
    {
        if (ValidityProblem() is { } reason)
        {
            LogNotValid(_listener, reason, _loaded.Config.KeyStore);
        }

        if (_isServed && !IsForServers(_loaded.Server.ServerCertificateContext!.TargetCertificate))
        {
            LogNotValid(_listener, "lacks the extended key usage serverAuth", _loaded.Config.KeyStore);
        }
    }

    private Wanted Want(TlsConfig config) => new(
        config, LastWriteTicksOf(config.KeyStore.Location), LastWriteTicksOf(config.KeyStore.KeyLocation), LastWriteTicksOf(config.TrustStore.Location));

    private long LastWriteTicksOf(string? path) => path is null ? 0 : _files.LastWriteTicksOf(path);

    private Loaded Load(TlsConfig config)
    {
        KeyAndChain? own = config.KeyStore.IsSet ? StoreReader.ReadKey(config.KeyStore, _files)
            : _isServed ? throw new StoreException("there is no key store (ssl.keystore.location, or ssl.keystore.key and ssl.keystore.certificate.chain)")
            : null;
        var anchors = new TrustAnchors(config.TrustStore.IsSet ? StoreReader.ReadTrusted(config.TrustStore, _files) : null);
        bool asksForCertificate = config.ClientCertificates != ClientCertificates.None;
        SslCertificateTrust? named = Capabilities.HasOpenSsl && asksForCertificate && anchors.Advertised is { } advertised
            ? SslCertificateTrust.CreateForX509Collection(advertised, sendTrustInHandshake: true) : null;
        var server = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = own is null ? null : ContextOf(own, named),
            ClientCertificateRequired = asksForCertificate,

            // A resumed session has the client's certificate but not its issuers, so the certificate could not be validated again.
            AllowTlsResume = !asksForCertificate,
            EnabledSslProtocols = CipherSuites.ProtocolsOf(config),
            CipherSuitesPolicy = CipherSuites.PolicyOf(config.CipherSuites),
            CertificateChainPolicy = anchors.CreatePolicy(),
        };
        if (_isServed)
        {
            TrialHandshake.Check(server);
        }

        return new Loaded(config, server, anchors, _parseRules(config.PrincipalRules));
    }

    private static SslStreamCertificateContext ContextOf(KeyAndChain own, SslCertificateTrust? trust)
    {
        try
        {
            return SslStreamCertificateContext.Create(own.Certificate, own.Chain, offline: true, trust);
        }
        catch (NotSupportedException)
        {
            throw new StoreException("the key store needs an RSA or EC key; create one with keytool -keyalg RSA");
        }
    }

    private static bool IsForServers(X509Certificate2 certificate)
    {
        const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
        const string AnyUsage = "2.5.29.37.0";
        return certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>()
            .All(usage => usage.EnhancedKeyUsages[ServerAuthentication] is not null || usage.EnhancedKeyUsages[AnyUsage] is not null);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "{Listener} has new certificates, from {Store}")]
    private partial void LogReloaded(string listener, StoreConfig store);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Clients will not trust the certificate of {Listener}, because it {Reason} ({Store})")]
    private partial void LogNotValid(string listener, string reason, StoreConfig store);

    [LoggerMessage(Level = LogLevel.Error, Message = "{Listener} keeps its former certificates, because the new ones cannot be used: {Problem}")]
    private partial void LogNotReloaded(string listener, string problem);

    private sealed record Loaded(TlsConfig Config, SslServerAuthenticationOptions Server, TrustAnchors Anchors, Func<string, string?> UserOf)
    {
        public bool TrustsItself => Server.ServerCertificateContext is { } own && Anchors.TrustsServer(own.TargetCertificate, [.. own.IntermediateCertificates]);
    }

    /// <summary>The settings that should be active, and the versions of their files that were loaded or tried.</summary>
    private sealed record Wanted(TlsConfig Config, long AgeOfKeys, long AgeOfKeyFile, long AgeOfTrusted);
}
