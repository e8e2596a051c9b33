using Compat.Wire;

namespace Compat.Platform.Processes;

/// <summary>Values that must stay unpredictable, so they never come from a seeded generator.</summary>
public static class Secrets
{
#pragma warning disable RS0030 // RandomNumberGenerator would load OpenSSL, which a plaintext cluster does not need.
    /// <summary>122 bits from the operating system's secure generator.</summary>
    public static Uuid CreateToken() => Uuid.Read(Guid.NewGuid().ToByteArray());
#pragma warning restore RS0030

    /// <summary>Compares two tokens in constant time.</summary>
    public static bool AreEqual(Uuid one, Uuid other) => ((one.High ^ other.High) | (one.Low ^ other.Low)) == 0;
}
