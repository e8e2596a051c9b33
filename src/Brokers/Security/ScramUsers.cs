using System.Security.Cryptography;
using Compat.Security.Jaas;
using Compat.Security.Sasl;

namespace Compat.Brokers.Security;

/// <summary>
/// The SCRAM users of a listener. Each has one source: the metadata once it has had the user, even after a deletion, and until then the login module.
/// </summary>
internal sealed class ScramUsers
{
    private readonly ScramHash _hash;
    private readonly CredentialStore _store;
    private readonly string? _nodeUser;

    private readonly Dictionary<string, Lazy<ScramCredential>> _configured = new(StringComparer.Ordinal);

    /// <param name="hash">The mechanism.</param>
    /// <param name="store">The users in the metadata.</param>
    /// <param name="module">The login module with its <c>user_</c> options; null if there is none.</param>
    /// <param name="own">The nodes' login on this listener, which must work before there is any metadata; null if they do not use the listener.</param>
    public ScramUsers(ScramHash hash, CredentialStore store, JaasEntry? module, OwnLogin? own)
    {
        _hash = hash;
        _store = store;
        foreach ((string user, string password) in module?.Users ?? [])
        {
            _configured[user] = ScramCredential.Later(hash, password);
        }

        if (own is { User: { } node } && own.Mechanism == hash.Name)
        {
            _nodeUser = node;
            _configured[node] = ScramCredential.Later(hash, own.Password);
        }
    }

    /// <summary>The credential of a user, or null.</summary>
    public ScramCredential? Find(string user) =>
        _store.Find(_hash, user) ?? (_configured.TryGetValue(user, out Lazy<ScramCredential>? credential) && !IsSuperseded(user) ? credential.Value : null);

    /// <summary>Whether the password is the user's. The check takes milliseconds.</summary>
    public bool HasPassword(string user, string password) => Find(user) is { } credential
        && CryptographicOperations.FixedTimeEquals(_hash.StoredKey(_hash.SaltedPassword(password, credential.Salt.Span, credential.Iterations)), credential.StoredKey.Span);

    // A credential for the other mechanism must not lock the nodes out.
    private bool IsSuperseded(string user) =>
        user == _nodeUser ? _store.HasHad(_hash, user) : _store.HasHad(ScramHash.Sha256, user) || _store.HasHad(ScramHash.Sha512, user);
}
