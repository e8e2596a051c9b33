using System.Security.Cryptography;
using System.Text;

namespace Compat.Security.Sasl;

/// <summary>PLAIN (RFC 4616): the client sends its name and password in one message, so the exchange is stateless.</summary>
public sealed class PlainMechanism(IReadOnlyDictionary<string, string> passwords) : ISaslMechanism, ISaslExchange
{
    private const int Parts = 3;

    /// <inheritdoc/>
    public string Name => "PLAIN";

    /// <inheritdoc/>
    public ISaslExchange Begin() => this;

    /// <summary>Handles an authorization id, a user name and a password, separated by NUL.</summary>
    public ValueTask<SaslReply> AnswerAsync(ReadOnlyMemory<byte> message) => new(Answer(message.Span));

    private SaslReply Answer(ReadOnlySpan<byte> message)
    {
        string[] parts = Encoding.UTF8.GetString(message).Split('\0');
        if (parts.Length != Parts)
        {
            return SaslReply.Refuse($"Invalid SASL/PLAIN response: expected {Parts} tokens, got {parts.Length}");
        }

        string authorizationId = parts[0];
        string user = parts[1];
        string password = parts[2];
        if (user.Length == 0)
        {
            return SaslReply.Refuse("Authentication failed: username not specified");
        }

        if (password.Length == 0)
        {
            return SaslReply.Refuse("Authentication failed: password not specified");
        }

        if (!IsRight(user, password))
        {
            return SaslReply.Refuse("Authentication failed: Invalid username or password");
        }

        if (authorizationId.Length > 0 && authorizationId != user)
        {
            return SaslReply.Refuse("Authentication failed: Client requested an authorization id that is different from username");
        }

        return new SaslReply(default, user);
    }

    /// <summary>Compares hashes of equal length, so that a right password, a wrong one and an unknown user all take the same time.</summary>
    private bool IsRight(string user, string password)
    {
        bool exists = passwords.TryGetValue(user, out string? expected);
        bool isSame = CryptographicOperations.FixedTimeEquals(
            SHA256.HashData(Encoding.UTF8.GetBytes(password)), SHA256.HashData(Encoding.UTF8.GetBytes(expected ?? "")));
        return exists & isSame;
    }
}
