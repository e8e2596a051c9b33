using System.Security.Cryptography;
using System.Text;

namespace Compat.Security.Sasl;

/// <summary>The hash function of a SCRAM mechanism, and what is made with it of a password (RFC 5802).</summary>
public sealed class ScramHash
{
    /// <summary>The fewest iterations of a credential, which is as many as Kafka's tools make.</summary>
    public const int LeastIterations = 4096;

    /// <summary>The most iterations of a credential.</summary>
    public const int MostIterations = 16384;

    private readonly HashAlgorithmName _algorithm;

    private ScramHash(sbyte mechanism, string name, HashAlgorithmName algorithm, int bytes)
    {
        Mechanism = mechanism;
        Name = name;
        Bytes = bytes;
        _algorithm = algorithm;
    }

    /// <summary>SCRAM-SHA-256.</summary>
    public static ScramHash Sha256 { get; } = new(1, "SCRAM-SHA-256", HashAlgorithmName.SHA256, SHA256.HashSizeInBytes);

    /// <summary>SCRAM-SHA-512.</summary>
    public static ScramHash Sha512 { get; } = new(2, "SCRAM-SHA-512", HashAlgorithmName.SHA512, SHA512.HashSizeInBytes);

    /// <summary>The mechanism's number in requests and metadata records.</summary>
    public sbyte Mechanism { get; }

    /// <summary>The mechanism's name.</summary>
    public string Name { get; }

    /// <summary>The length of a hash.</summary>
    public int Bytes { get; }

    /// <summary>The hash of a mechanism by its number; null if there is none.</summary>
    public static ScramHash? Find(sbyte mechanism) => mechanism == Sha256.Mechanism ? Sha256 : mechanism == Sha512.Mechanism ? Sha512 : null;

    /// <summary>The hash of a mechanism by its name.</summary>
    public static ScramHash Of(string mechanism) => mechanism == Sha256.Name ? Sha256 : Sha512;

    /// <summary>What client and broker compute of the password; whoever has it can log in.</summary>
    public byte[] SaltedPassword(string password, ReadOnlySpan<byte> salt, int iterations) =>
        Rfc2898DeriveBytes.Pbkdf2(Encoding.UTF8.GetBytes(password), salt, iterations, _algorithm, Bytes);

    /// <summary>What the client proves to know.</summary>
    public byte[] ClientKey(ReadOnlySpan<byte> saltedPassword) => Sign(saltedPassword, "Client Key"u8);

    /// <summary>What the broker keeps to check that proof.</summary>
    public byte[] StoredKey(ReadOnlySpan<byte> saltedPassword) => Hash(ClientKey(saltedPassword));

    /// <summary>What the broker proves to know.</summary>
    public byte[] ServerKey(ReadOnlySpan<byte> saltedPassword) => Sign(saltedPassword, "Server Key"u8);

    /// <summary>The hash of data.</summary>
    public byte[] Hash(ReadOnlySpan<byte> data) => CryptographicOperations.HashData(_algorithm, data);

    /// <summary>The keyed hash of data.</summary>
    public byte[] Sign(ReadOnlySpan<byte> key, ReadOnlySpan<byte> data) => CryptographicOperations.HmacData(_algorithm, key, data);
}
