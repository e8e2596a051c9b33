using System.Security.Cryptography;
using System.Text;
using Compat.Security.OAuth;

namespace Compat.Security.Sasl;

/// <summary>
/// SCRAM (RFC 5802, 7677): the client proves that it knows the password without sending it. An unknown user gets a normal challenge with a
/// stable salt, so that clients cannot discover which users exist.
/// </summary>
/// <param name="hash">SHA-256 or SHA-512.</param>
/// <param name="find">The credential of a user, or null.</param>
/// <param name="findToken">A delegation token by its id, or null. With <c>tokenauth=true</c> a client names one in place of a user (KIP-48).</param>
public sealed class ScramMechanism(ScramHash hash, Func<string, ScramCredential?> find, Func<string, TokenCredential?> findToken) : ISaslMechanism
{
    private readonly ScramHash _hash = hash;
    private readonly byte[] _secret = RandomNumberGenerator.GetBytes(hash.Bytes);

    /// <inheritdoc/>
    public string Name => _hash.Name;

    /// <inheritdoc/>
    public ISaslExchange Begin() => new Exchange(this);

    private ScramCredential? Find(string user) => find(user);

    private TokenCredential? FindToken(string id) => findToken(id);

    private ScramCredential FakeCredential(string user) =>
        new ScramCredential(_hash.Sign(_secret, Encoding.UTF8.GetBytes(user)).AsMemory(0, 20), _secret, _secret, ScramHash.MinIterations);

    private sealed class Exchange(ScramMechanism owner) : ISaslExchange
    {
        private const int NonceBytes = 18;
        private const string TokenExtension = "tokenauth=true";

        private readonly ScramHash _hash = owner._hash;
        private string? _user;
        private string? _tokenId;
        private DateTimeOffset? _until;
        private ScramCredential _credential;
        private string _header = "";
        private string _clientNonce = "";
        private string _nonce = "";
        private string _transcript = "";

        private SaslReply Invalid => SaslReply.Refuse($"Authentication failed during authentication due to invalid credentials with SASL mechanism {_hash.Name}");

        public ValueTask<SaslReply> AnswerAsync(ReadOnlyMemory<byte> message)
        {
            string text = Encoding.UTF8.GetString(message.Span);
            return new(_user is null ? Begin(text) : Finish(text));
        }

        /// <summary>Handles <c>n,,n=user,r=nonce</c>. The flag y (channel binding is possible) is accepted, and p (it is required) is
        /// not.</summary>
        private SaslReply Begin(string text)
        {
            string[] parts = text.Split(',');
            if (parts.Length < 4 || parts[0] is not ("n" or "y") || ScramText.Value(parts[2], 'n') is not { Length: > 0 } name
                || SaslName.Decode(name) is not { } user || ScramText.Value(parts[3], 'r') is not { Length: > 0 } nonce)
            {
                return Invalid;
            }

            if (parts[1].Length > 0 && (ScramText.Value(parts[1], 'a') is not { } id || SaslName.Decode(id) != user))
            {
                return SaslReply.Refuse("Authentication failed: Client requested an authorization id that is different from username");
            }

            bool isToken = parts[4..].Contains(TokenExtension, StringComparer.OrdinalIgnoreCase);
            TokenCredential? token = isToken ? owner.FindToken(user) : null;
            _user = token?.Owner ?? user;
            _tokenId = token is null ? null : user;
            _until = token?.Until;
            _credential = (isToken ? token?.Credential : owner.Find(user)) ?? owner.FakeCredential(user);
            _header = $"{parts[0]},{parts[1]},";
            _clientNonce = nonce;
            _nonce = nonce + Convert.ToBase64String(RandomNumberGenerator.GetBytes(NonceBytes));
            string first = $"r={_nonce},s={Convert.ToBase64String(_credential.Salt.Span)},i={_credential.Iterations}";
            _transcript = $"{text[_header.Length..]},{first}";
            return new SaslReply(Encoding.UTF8.GetBytes(first));
        }

        /// <summary>Handles <c>c=header,r=nonce,p=proof</c>.</summary>
        private SaslReply Finish(string text)
        {
            int beforeProof = text.LastIndexOf(",p=", StringComparison.Ordinal);
            string[] parts = text.Split(',');
            if (beforeProof < 0 || parts.Length < 3 || ScramText.Value(parts[0], 'c') != Convert.ToBase64String(Encoding.UTF8.GetBytes(_header))
                || !IsNonce(ScramText.Value(parts[1], 'r'))
                || ScramText.TryDecode(text[(beforeProof + 3)..]) is not { } proof || proof.Length != _hash.Bytes)
            {
                return Invalid;
            }

            byte[] conversation = Encoding.UTF8.GetBytes($"{_transcript},{text[..beforeProof]}");
            byte[] clientKey = _hash.Sign(_credential.StoredKey.Span, conversation);
            ScramText.Xor(clientKey, proof);
            return CryptographicOperations.FixedTimeEquals(_hash.Hash(clientKey), _credential.StoredKey.Span)
                ? new SaslReply(Encoding.UTF8.GetBytes($"v={Convert.ToBase64String(_hash.Sign(_credential.ServerKey.Span, conversation))}"), _user, Until: _until, TokenId: _tokenId)
                : Invalid;
        }

        /// <summary>
        /// librdkafka before 2.6.1 repeats its own part of the nonce, and Apache Kafka versions that check the nonce reject that. Accepting
        /// it allows no replay, because the proof covers the sent nonce, which includes this broker's part.
        /// </summary>
        private bool IsNonce(string? nonce) => nonce == _nonce || nonce == _clientNonce + _nonce;
    }
}
