using System.Security.Cryptography;

namespace Compat.Security.Sasl;

/// <summary>A stored SCRAM credential (RFC 5802). It can verify a password but is not enough to log in.</summary>
public readonly record struct ScramCredential(ReadOnlyMemory<byte> Salt, ReadOnlyMemory<byte> StoredKey, ReadOnlyMemory<byte> ServerKey, int Iterations)
{
    internal const int SaltBytes = 20;

    /// <summary>Derives a credential from a password.</summary>
    public static ScramCredential Of(ScramHash hash, string password, ReadOnlyMemory<byte> salt, int iterations)
    {
        byte[] salted = hash.SaltedPassword(password, salt.Span, iterations);
        return new ScramCredential(salt, hash.StoredKey(salted), hash.ServerKey(salted), iterations);
    }

    /// <summary>A credential with a random salt, computed at first use: it costs milliseconds, and most users never log in.</summary>
    public static Lazy<ScramCredential> Later(ScramHash hash, string password) =>
        new(() => Of(hash, password, RandomNumberGenerator.GetBytes(SaltBytes), ScramHash.MinIterations));

    /// <summary>Without the keys.</summary>
    public override string ToString() => $"{Iterations} iterations";
}

/// <summary>A delegation token as a credential.</summary>
/// <param name="Credential">The credential for its HMAC.</param>
/// <param name="Owner">The user that its client authenticates as.</param>
/// <param name="Until">Its expiry time.</param>
public readonly record struct TokenCredential(ScramCredential Credential, string Owner, DateTimeOffset Until);
