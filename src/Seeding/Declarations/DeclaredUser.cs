using System.Security.Cryptography;
using Compat.Security.Sasl;
using Compat.Wire.Messages;

namespace Compat.Seeding.Declarations;

/// <summary>A user of one SCRAM mechanism, with either a password or a stored credential.</summary>
/// <param name="name">The name, without <c>User:</c>.</param>
/// <param name="origin">Where the user is declared.</param>
public sealed class DeclaredUser(string name, string origin)
{
    private const int SaltBytes = 20;

    /// <summary>The name.</summary>
    public string Name => name;

    /// <summary>Where the user is declared.</summary>
    public string Origin => origin;

    /// <summary>The password.</summary>
    public string? Password { get; init; }

    /// <summary>The credential as a saved state has it.</summary>
    public UserScramCredentialRecord? Credential { get; init; }

    /// <summary>The mechanism. It defaults to that of the credential, or else SCRAM-SHA-512.</summary>
    public ScramHash Hash { get => field ?? ScramHash.Find(Credential?.Mechanism ?? 0) ?? ScramHash.Sha512; init; }

    /// <summary>The entry of a request that stores this password.</summary>
    internal AlterUserScramCredentialsRequest.ScramCredentialUpsertion ToUpsertion()
    {
        var upsertion = new AlterUserScramCredentialsRequest.ScramCredentialUpsertion { Name = Name, Mechanism = Hash.Mechanism };
        if (Credential is { } stored)
        {
            upsertion.Iterations = stored.Iterations;
            upsertion.Salt = stored.Salt;
            upsertion.StoredKey = stored.StoredKey;
            upsertion.ServerKey = stored.ServerKey;
        }
        else
        {
            upsertion.Iterations = ScramHash.MinIterations;
            upsertion.Salt = RandomNumberGenerator.GetBytes(SaltBytes);
            upsertion.SaltedPassword = Hash.SaltedPassword(Password!, upsertion.Salt.Span, upsertion.Iterations);
        }

        return upsertion;
    }

    /// <summary>Whether a stored credential has this password. Two credentials with different salts never match.</summary>
    internal bool Matches(UserScramCredentialRecord stored)
    {
        ReadOnlyMemory<byte> key = Credential?.StoredKey ?? ScramCredential.Of(Hash, Password!, stored.Salt, stored.Iterations).StoredKey;
        return key.Span.SequenceEqual(stored.StoredKey.Span);
    }
}
