using Compat.Security.Sasl;
using Compat.Wire.Messages;

namespace Compat.Seeding.Declarations;

/// <summary>A user of one SCRAM mechanism, with either a password or a stored credential.</summary>
/// <param name="name">The name, without <c>User:</c>.</param>
/// <param name="origin">Where the user is declared.</param>
public sealed class DeclaredUser(string name, string origin)
{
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

    /// <summary>Whether a stored credential has this password. Two credentials with different salts never match.</summary>
    internal bool Matches(UserScramCredentialRecord stored)
    {
        ReadOnlyMemory<byte> key = Credential?.StoredKey ?? ScramCredential.Of(Hash, Password!, stored.Salt, stored.Iterations).StoredKey;
        return key.Span.SequenceEqual(stored.StoredKey.Span);
    }
}
