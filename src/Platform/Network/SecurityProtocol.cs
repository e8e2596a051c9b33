namespace Compat.Platform.Network;

/// <summary>How a listener protects its connections, with the numbers of broker registrations.</summary>
public enum SecurityProtocol : short
{
    /// <summary>PLAINTEXT: not at all.</summary>
    Plaintext = 0,

    /// <summary>SSL: by TLS.</summary>
    Ssl = 1,

    /// <summary>SASL_PLAINTEXT: clients authenticate, nothing is encrypted.</summary>
    SaslPlaintext = 2,

    /// <summary>SASL_SSL: clients authenticate over TLS.</summary>
    SaslSsl = 3,
}

/// <summary>The protocols' names.</summary>
public static class SecurityProtocols
{
    // In the order of the numbers.
    private static readonly string[] Names = ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"];

    /// <summary>Finds a protocol by Kafka's name for it, in any case.</summary>
    public static bool TryParse(string name, out SecurityProtocol protocol)
    {
        int number = Array.IndexOf(Names, name.Trim().ToUpperInvariant());
        protocol = (SecurityProtocol)Math.Max(number, 0);
        return number >= 0;
    }

    /// <summary>Kafka's name.</summary>
    public static string NameOf(SecurityProtocol protocol) => Names[Math.Min((ushort)protocol, Names.Length - 1)];
}
