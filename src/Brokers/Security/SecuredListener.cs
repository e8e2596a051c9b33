using Compat.Brokers.Configuration;
using Compat.Platform.Network;
using Compat.Security;
using Compat.Security.Configuration;
using Compat.Security.Jaas;
using Compat.Security.Kerberos;
using Compat.Security.OAuth;
using Compat.Security.Sasl;
using Compat.Security.Tls;

namespace Compat.Brokers.Security;

/// <summary>The credentials of a listener that is not PLAINTEXT, for serving it and for connecting to it on other nodes.</summary>
internal sealed class SecuredListener
{
    private readonly CredentialStore _credentials;
    private readonly TimeProvider _time;
    private readonly TimeProvider _clientTime;
    private volatile State? _state;
    private long _failedLogins;

    /// <param name="config">Its settings.</param>
    /// <param name="tls">Its certificates; null if it does not encrypt.</param>
    /// <param name="file">The JAAS file; null if there is none.</param>
    /// <param name="credentials">The users in the cluster metadata.</param>
    /// <param name="oauth">Creates the OAUTHBEARER validators and tokens.</param>
    /// <param name="time">The clock.</param>
    /// <param name="clientTime">The clock that clients sign with; null for <paramref name="time"/>.</param>
    /// <exception cref="FormatException">The login modules cannot be read, or one is missing.</exception>
    /// <exception cref="IOException">A file that they name cannot be read.</exception>
    public SecuredListener(
        ListenerSecurityConfig config, TlsSettings? tls, JaasFile? file, CredentialStore credentials, OAuthParts oauth, TimeProvider time, TimeProvider? clientTime = null)
    {
        OAuth = oauth;
        _credentials = credentials;
        _time = time;
        _clientTime = clientTime ?? time;
        Tls = tls;
        ApplySasl(config, file);
    }

    /// <summary>Its OAuth keys and tokens.</summary>
    public OAuthParts OAuth { get; }

    /// <summary>Its TLS settings; null without encryption.</summary>
    public TlsSettings? Tls { get; }

    /// <summary>The problem that blocked all Kerberos logins when the settings were read; null if there was none.</summary>
    public string? KerberosProblem { get; private set; }

    /// <summary>Its current SASL mechanisms; null without SASL.</summary>
    public Func<SaslServer>? Sasl => _state is null ? null : () => _state!.Server;

    /// <summary>The passwords, tokens and TLS handshakes that it has refused, of Kafka and HTTP clients.</summary>
    public long FailedLogins => Interlocked.Read(ref _failedLogins);

    /// <summary>Counts a closed connection that has failed to log in.</summary>
    public void OnClosed(CloseReason? reason)
    {
        if (reason?.Kind is CloseKind.WrongCredentials or CloseKind.UnsupportedMechanism
            or CloseKind.TlsFailed or CloseKind.NoClientCertificate or CloseKind.UnmappedCertificate)
        {
            CountFailedLogin();
        }
    }

    /// <summary>Applies changed settings.</summary>
    /// <exception cref="FormatException">The login modules cannot be read, or one is missing. The previous ones stay active.</exception>
    public void ApplySasl(ListenerSecurityConfig config, JaasFile? file)
    {
        if (config.Sasl is not { } sasl)
        {
            return;
        }

        var modules = new LoginModules(config.ListenerName, sasl, file);
        (OwnLogin? own, string? problem) = FindOwnLogin(config, sasl, modules);
        List<ScramUsers> scram = [];
        List<ISaslMechanism> mechanisms = [.. SaslConfig.Mechanisms.Where(sasl.Enabled.Contains).Select(name => MechanismOf(name, sasl, modules, own, scram))];
        if (sasl.HasIam && modules.Find("PLAIN") is { } plain)
        {
            mechanisms.AddRange(IamMechanismsOf(plain, own));
        }

        var server = new SaslServer(sasl, mechanisms, own?.User, _credentials.HasToken, sasl.HasIam ? _clientTime : _time)
        {
            ScramUsers = scram,
            OnHttpRefusal = CountFailedLogin,
        };
        _state = new State(server, own, problem);
    }

    /// <summary>Connects to this listener on other nodes.</summary>
    public IChannelDialer Secure(IChannelDialer dialer, string clientId)
    {
        return new SecuredDialer(dialer, Tls, _state is null ? null : LogInAsync);

        ValueTask<(CloseReason? Problem, IRenewableLogin? Login)> LogInAsync(IByteChannel channel, string host, CancellationToken cancellation)
        {
            State state = _state!;
            if (state.Own is null)
            {
                return new((CloseReason.Other(state.WhyNoLogin!), null));
            }

            return new SaslClient(state.Own, clientId).LogInAsync(channel, host, cancellation);
        }
    }

    /// <summary>This node's login for other nodes, or the reason why it has none. A node without configured peers starts without one.</summary>
    private (OwnLogin? Login, string? Problem) FindOwnLogin(ListenerSecurityConfig config, SaslConfig sasl, LoginModules modules)
    {
        try
        {
            return sasl.ClientMechanism is { } mechanism
                ? (mechanism == KerberosIdentity.Mechanism ? KerberosLoginOf(sasl, modules) : LoginOf(mechanism, sasl, modules.Find(mechanism)), null)
                : (null, $"this node cannot log in: sasl.mechanism.inter.broker.protocol or sasl.mechanism.controller.protocol must name a mechanism of {config.ListenerName}");
        }
        catch (Exception e) when (!config.NeedsOwnLogin && e is FormatException or IOException)
        {
            return (null, $"this node cannot log in: {e.Message}");
        }
    }

    private void CountFailedLogin() => Interlocked.Increment(ref _failedLogins);

    private static KerberosIdentity IdentityOf(SaslConfig sasl, LoginModules modules) =>
        new(modules.Find(KerberosIdentity.Mechanism) ?? throw modules.Missing(KerberosIdentity.Mechanism, "with a principal and a keytab"), sasl.KerberosService);

    private static KerberosRules RulesOf(SaslConfig sasl) => new(sasl.KerberosRules, static () => KerberosIdentity.DefaultRealm);

    private static OwnLogin KerberosLoginOf(SaslConfig sasl, LoginModules modules)
    {
        KerberosIdentity own = IdentityOf(sasl, modules);
        return new OwnLogin(own, RulesOf(sasl).Apply(own.Principal.Contains('@', StringComparison.Ordinal) ? own.Principal : $"{own.Principal}@{KerberosIdentity.DefaultRealm}"));
    }

    private OwnLogin LoginOf(string mechanism, SaslConfig sasl, JaasEntry? module) =>
        mechanism == OAuthConfig.Mechanism ? new OwnLogin(OAuth.TokensOf(sasl.OAuth!, module))
        : module?.Own is var (user, password) ? new OwnLogin(mechanism, user, password)
        : throw new FormatException($"{mechanism} is the mechanism between nodes, so its login module needs a username and a password");

    private ISaslMechanism[] IamMechanismsOf(JaasEntry plain, OwnLogin? own)
    {
        var secrets = plain.Users.Where(user => user.Key != own?.User && user.Key != plain.Options.GetValueOrDefault("username")).ToDictionary();
        return [new IamMechanism(OAuthConfig.Mechanism, secrets, _clientTime), new IamMechanism(IamMechanism.MskName, secrets, _clientTime)];
    }

    private ISaslMechanism MechanismOf(string name, SaslConfig sasl, LoginModules modules, OwnLogin? own, List<ScramUsers> scram)
    {
        JaasEntry? module = modules.Find(name);
        if (name == OAuthConfig.Mechanism)
        {
            // Unsigned tokens let any client claim any name, so a listener must not get them by omission.
            OAuthConfig oauth = sasl.OAuth!;
            return oauth.Keys is not null || oauth.AsksForUnsignedTokens || (sasl.HasKeysElsewhere ? modules.FindAsKafka(name) : module) is not null
                ? new OAuthMechanism(OAuth.CheckOf(oauth, module))
                : throw modules.Missing(name, "and no sasl.oauthbearer.jwks.endpoint.url");
        }

        if (name == KerberosIdentity.Mechanism)
        {
            KerberosIdentity identity = IdentityOf(sasl, modules);
            KerberosProblem = identity.FindProblem();
            return new KerberosMechanism(identity, RulesOf(sasl).Apply);
        }

        if (name == "PLAIN")
        {
            return new PlainMechanism(module?.Users ?? throw modules.Missing(name, "with its users (user_alice=\"secret\")"));
        }

        var hash = ScramHash.Of(name);
        scram.Add(new ScramUsers(hash, _credentials, module, own));
        return new ScramMechanism(hash, scram[^1].Find, token => _credentials.FindToken(hash, token));
    }

    private sealed record State(SaslServer Server, OwnLogin? Own, string? WhyNoLogin);
}
