using System.Security.Cryptography;

namespace Compat.Security.OAuth;

/// <summary>
/// A public-key algorithm for signing tokens (RFC 7518). With <c>none</c> any client could forge a token, and with HMAC any validator
/// could.
/// </summary>
/// <param name="Name">Its name in the header of tokens.</param>
/// <param name="Hash">The hash function.</param>
/// <param name="Padding">The RSA padding; null for elliptic curves.</param>
/// <param name="Curve">The required curve; null for RSA.</param>
internal sealed record SigningAlgorithm(string Name, HashAlgorithmName Hash, RSASignaturePadding? Padding, string? Curve = null)
{
    /// <summary>All accepted algorithms.</summary>
    public static IReadOnlyList<SigningAlgorithm> All { get; } =
    [
        new("RS256", HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1),
        new("RS384", HashAlgorithmName.SHA384, RSASignaturePadding.Pkcs1),
        new("RS512", HashAlgorithmName.SHA512, RSASignaturePadding.Pkcs1),
        new("PS256", HashAlgorithmName.SHA256, RSASignaturePadding.Pss),
        new("PS384", HashAlgorithmName.SHA384, RSASignaturePadding.Pss),
        new("PS512", HashAlgorithmName.SHA512, RSASignaturePadding.Pss),
        new("ES256", HashAlgorithmName.SHA256, null, "P-256"),
        new("ES384", HashAlgorithmName.SHA384, null, "P-384"),
        new("ES512", HashAlgorithmName.SHA512, null, "P-521"),
    ];

    /// <summary>An algorithm by its name; null if there is none.</summary>
    public static SigningAlgorithm? Find(string? name) => All.FirstOrDefault(algorithm => algorithm.Name == name);
}
