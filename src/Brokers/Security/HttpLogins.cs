using System.Security.Cryptography;
using System.Text;
using Compat.Platform.Network;
using Compat.Replication.Metadata;
using Compat.Security.Configuration;
using Compat.Security.Kerberos;
using Compat.Security.Sasl;

namespace Compat.Brokers.Security;

/// <summary>
/// Checks HTTP's Basic and Bearer credentials against the users of a SASL listener. HTTP sends them with every request, and a SCRAM password or a
/// signature takes milliseconds to check. So accepted credentials are cached until a user or a setting changes.
/// </summary>
public sealed class HttpLogins
{
    private const int MaxCached = 10_000;

    /// <summary>A token is checked again after this time, because its provider may have withdrawn the signing key.</summary>
    private static readonly TimeSpan MaxCacheTime = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Login> _accepted = new(StringComparer.Ordinal);

    // Wrong passwords must not occupy all cores.
    private readonly SemaphoreSlim _hashing = new(1);

    private readonly Func<SaslServer> _sasl;
    private readonly Func<MetadataImage> _image;

    /// <param name="sasl">The listener's current mechanisms.</param>
    /// <param name="image">The current metadata, which has the SCRAM users.</param>
    internal HttpLogins(Func<SaslServer> sasl, Func<MetadataImage> image) => (_sasl, _image) = (sasl, image);

    /// <summary>Whether some user can log in with Basic credentials.</summary>
    public bool TakesPasswords => _sasl().Find("PLAIN") is not null || (TakesScram && _sasl().ScramUsers.Count > 0);

    /// <summary>Whether the listener has OAUTHBEARER. IAM tokens do not count, because they are signed only for Kafka connections.</summary>
    public bool TakesTokens => _sasl().Find(OAuthConfig.Mechanism) is OAuthMechanism;

    /// <summary>Whether the listener has only GSSAPI, so that no user can log in over HTTP.</summary>
    public bool HasOnlyKerberos => _sasl().Names is [KerberosIdentity.Mechanism];

    /// <summary>Whether the passwords of SCRAM users are accepted.</summary>
    internal bool TakesScram { get; init; } = true;

    /// <summary>The user of an Authorization header; null if it is refused. A refusal takes connection.failed.authentication.delay.ms.</summary>
    public async Task<Principal?> CheckAsync(string authorization, CancellationToken cancellation)
    {
        SaslServer server = _sasl();
        RetainedRecordsImage users = _image().Retained;

        // The cache holds no passwords.
        string key = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(authorization)));
        if (FindCached(key, server, users) is { } known)
        {
            return known;
        }

        // The delay includes the check, so that its length does not show whether the user exists.
        Task delay = server.DelayRejectionAsync();
        SaslReply reply = default;
        if (TakesTokens && ValueOf(authorization, "Bearer ") is { } token)
        {
            reply = await AskAsync(server, OAuthConfig.Mechanism, $"n,,\u0001auth=Bearer {token}\u0001\u0001");
        }
        else if (Decode(ValueOf(authorization, "Basic "))?.Split(':', 2) is [var user, var password] && !user.Contains('\0', StringComparison.Ordinal))
        {
            reply = await AskAsync(server, "PLAIN", $"\0{user}\0{password}");
            if (reply.User is null && TakesScram)
            {
                await _hashing.WaitAsync(cancellation);
                try
                {
                    bool isRight = FindCached(key, server, users) is not null || server.ScramUsers.Exists(scram => scram.HasPassword(user, password));
                    reply = new SaslReply(default, isRight ? user : null);
                }
                finally
                {
                    _hashing.Release();
                }
            }
        }

        if (reply.User is null)
        {
            server.OnHttpRefusal?.Invoke();
            await delay;
            return null;
        }

        DateTimeOffset latest = server.Time.GetUtcNow() + MaxCacheTime;
        var login = new Login(new Principal("User", reply.User), server, users, reply.Until < latest ? reply.Until.Value : latest);
        lock (_lock)
        {
            if (_accepted.Count >= MaxCached)
            {
                _accepted.Clear();
            }

            _accepted[key] = login;
        }

        return login.Principal;
    }

    private static ValueTask<SaslReply> AskAsync(SaslServer server, string mechanism, string message) =>
        server.Find(mechanism)?.Begin().AnswerAsync(Encoding.UTF8.GetBytes(message)) ?? default;

    private static string? ValueOf(string authorization, string scheme) =>
        authorization.StartsWith(scheme, StringComparison.OrdinalIgnoreCase) ? authorization[scheme.Length..].Trim() : null;

    private static string? Decode(string? base64)
    {
        byte[] bytes = new byte[base64?.Length ?? 0];
        return base64 is not null && Convert.TryFromBase64String(base64, bytes, out int length) ? Encoding.UTF8.GetString(bytes, 0, length) : null;
    }

    private Principal? FindCached(string key, SaslServer server, RetainedRecordsImage users)
    {
        lock (_lock)
        {
            return _accepted.TryGetValue(key, out Login? login) && login.Server == server && ReferenceEquals(login.Users, users) && server.Time.GetUtcNow() < login.Until
                ? login.Principal
                : null;
        }
    }

    private sealed class Login(Principal principal, SaslServer server, RetainedRecordsImage users, DateTimeOffset until)
    {
        public Principal Principal => principal;

        public SaslServer Server => server;

        public RetainedRecordsImage Users => users;

        public DateTimeOffset Until => until;
    }
}
