using System.Runtime.CompilerServices;
using Compat.Replication.Metadata;
using Compat.Security.Sasl;
using Compat.Wire.Messages;

namespace Compat.Brokers.Security;

/// <summary>The SCRAM credentials in the metadata log: those of users, and those derived from delegation tokens.</summary>
/// <param name="image">The current metadata.</param>
/// <param name="tokens">The rules of delegation tokens; null if tokens are disabled.</param>
/// <param name="time">The clock.</param>
internal sealed class CredentialStore(Func<MetadataImage> image, DelegationTokenRules? tokens, TimeProvider time)
{
    private const string UserPrefix = "User:";

    // Deriving a credential takes milliseconds. The cached one lives as long as its token's record, which a renewal replaces.
    private readonly ConditionalWeakTable<DelegationTokenRecord, Credentials> _ofTokens = [];

    /// <summary>The credential of a user for a mechanism, or null.</summary>
    public ScramCredential? Find(ScramHash hash, string user) => image().Retained.FindCredential(hash.Mechanism, user) is UserScramCredentialRecord found
        ? new ScramCredential(found.Salt, found.StoredKey, found.ServerKey, found.Iterations)
        : null;

    /// <summary>Whether the metadata has a credential of a user for a mechanism, or has had one that was deleted.</summary>
    public bool HasHad(ScramHash hash, string user) => image().Retained.HasHadCredential(hash.Mechanism, user);

    /// <summary>The credential of a delegation token; null if the token is unknown or expired. Its HMAC is the password.</summary>
    public TokenCredential? FindToken(ScramHash hash, string tokenId)
    {
        return tokens is not null && FindToken(tokenId) is { } token && token.Owner.StartsWith(UserPrefix, StringComparison.Ordinal)
            ? new TokenCredential(
                _ofTokens.GetValue(token, token => new Credentials(Convert.ToBase64String(tokens.Sign(token.TokenId)))).Of(hash), token.Owner[UserPrefix.Length..], EndOf(token))
            : null;
    }

    /// <summary>Whether a delegation token is still valid.</summary>
    public bool HasToken(string tokenId) => FindToken(tokenId) is not null;

    private DelegationTokenRecord? FindToken(string tokenId) => image().Retained.FindToken(tokenId) is { } token && time.GetUtcNow() < EndOf(token) ? token : null;

    private static DateTimeOffset EndOf(DelegationTokenRecord token) =>
        DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(token.ExpirationTimestamp, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));

    private sealed class Credentials(string password)
    {
        private readonly Lazy<ScramCredential> _sha256 = ScramCredential.Later(ScramHash.Sha256, password);
        private readonly Lazy<ScramCredential> _sha512 = ScramCredential.Later(ScramHash.Sha512, password);

        public ScramCredential Of(ScramHash hash) => (hash == ScramHash.Sha256 ? _sha256 : _sha512).Value;
    }
}
