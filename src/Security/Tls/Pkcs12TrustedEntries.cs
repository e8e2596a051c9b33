using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Compat.Security.Tls;

/// <summary>
/// Finds the certificates that keytool has marked as trusted in a PKCS12 store (RFC 7292). The runtime's loader drops the attribute with that mark.
/// </summary>
internal static class Pkcs12TrustedEntries
{
    private const string Data = "1.2.840.113549.1.7.1";
    private const string CertificateBag = "1.2.840.113549.1.12.10.1.3";
    private const string TrustedKeyUsage = "2.16.840.1.113894.746875.1.1";
    private const string Pbes2 = "1.2.840.113549.1.5.13";
    private const string Pkcs12Pbe = "1.2.840.113549.1.12.1.";

    private static Asn1Tag Content => new(TagClass.ContextSpecific, 0);

    /// <summary>The marked certificates of a store that the loader has accepted, which has checked its password and its iteration counts.</summary>
    /// <exception cref="StoreException">It is damaged, or encrypted by an unknown algorithm.</exception>
    public static X509Certificate2Collection Read(byte[] store, string password)
    {
        try
        {
            AsnReader pfx = SequenceIn(store);
            pfx.ReadInteger();
            X509Certificate2Collection trusted = [];
            for (AsnReader safes = SequenceIn(Open(pfx.ReadSequence(), password)); safes.HasData;)
            {
                for (AsnReader bags = SequenceIn(Open(safes.ReadSequence(), password)); bags.HasData;)
                {
                    AddIfMarked(bags.ReadSequence(), trusted);
                }
            }

            return trusted;
        }
        catch (AsnContentException e)
        {
            throw new StoreException("it is damaged", e);
        }
    }

    private static AsnReader SequenceIn(byte[] bytes) => new AsnReader(bytes, AsnEncodingRules.BER).ReadSequence();

    private static void AddIfMarked(AsnReader bag, X509Certificate2Collection trusted)
    {
        if (bag.ReadObjectIdentifier() != CertificateBag)
        {
            return;
        }

        AsnReader value = bag.ReadSequence(Content).ReadSequence();
        for (AsnReader? attributes = bag.HasData ? bag.ReadSetOf() : null; attributes is { HasData: true };)
        {
            if (attributes.ReadSequence().ReadObjectIdentifier() == TrustedKeyUsage)
            {
                value.ReadObjectIdentifier();
                trusted.Add(X509CertificateLoader.LoadCertificate(value.ReadSequence(Content).ReadOctetString()));
                return;
            }
        }
    }

    /// <summary>The bytes of a ContentInfo, which is plain or encrypted with the password.</summary>
    private static byte[] Open(AsnReader info, string password)
    {
        if (info.ReadObjectIdentifier() == Data)
        {
            return info.ReadSequence(Content).ReadOctetString();
        }

        AsnReader encrypted = info.ReadSequence(Content).ReadSequence();
        encrypted.ReadInteger();
        AsnReader content = encrypted.ReadSequence();
        content.ReadObjectIdentifier();
        AsnReader algorithm = content.ReadSequence();
        string name = algorithm.ReadObjectIdentifier();
        using SymmetricAlgorithm cipher = name == Pbes2 ? Pbes2Cipher(algorithm.ReadSequence(), password) : LegacyCipher(name, algorithm.ReadSequence(), password);
        return cipher.DecryptCbc(content.ReadOctetString(Content), cipher.IV);
    }

#pragma warning disable CA5350, CA5351, CA5379 // The store has chosen its algorithms, and is only read.
    private static SymmetricAlgorithm Pbes2Cipher(AsnReader parameters, string password)
    {
        AsnReader derivation = parameters.ReadSequence();
        derivation.ReadObjectIdentifier();
        AsnReader pbkdf2 = derivation.ReadSequence();
        byte[] salt = pbkdf2.ReadOctetString();
        int iterations = (int)pbkdf2.ReadInteger();
        if (pbkdf2.HasData && pbkdf2.PeekTag() == Asn1Tag.Integer)
        {
            // The key's length, which the cipher implies.
            pbkdf2.ReadInteger();
        }

        HashAlgorithmName hash = (pbkdf2.HasData ? pbkdf2.ReadSequence().ReadObjectIdentifier() : null) switch
        {
            null or "1.2.840.113549.2.7" => HashAlgorithmName.SHA1,
            "1.2.840.113549.2.9" => HashAlgorithmName.SHA256,
            "1.2.840.113549.2.10" => HashAlgorithmName.SHA384,
            "1.2.840.113549.2.11" => HashAlgorithmName.SHA512,
            var other => throw Unknown(other),
        };
        AsnReader scheme = parameters.ReadSequence();
        (SymmetricAlgorithm cipher, int keyBytes) = scheme.ReadObjectIdentifier() switch
        {
            "2.16.840.1.101.3.4.1.2" => (Aes.Create(), 16),
            "2.16.840.1.101.3.4.1.22" => (Aes.Create(), 24),
            "2.16.840.1.101.3.4.1.42" => (Aes.Create(), 32),
            "1.2.840.113549.3.7" => ((SymmetricAlgorithm)TripleDES.Create(), 24),
            var other => throw Unknown(other),
        };
        cipher.Key = Rfc2898DeriveBytes.Pbkdf2(password, salt, iterations, hash, keyBytes);
        cipher.IV = scheme.ReadOctetString();
        return cipher;
    }

    /// <summary>The schemes of Java 8 and OpenSSL 1.</summary>
    private static SymmetricAlgorithm LegacyCipher(string name, AsnReader parameters, string password)
    {
        const byte KeyPurpose = 1;
        const byte IvPurpose = 2;
        (SymmetricAlgorithm cipher, int keyBytes) = name switch
        {
            Pkcs12Pbe + "3" => (TripleDES.Create(), 24),
            Pkcs12Pbe + "5" => (RC2.Create(), 16),
            Pkcs12Pbe + "6" => ((SymmetricAlgorithm)RC2.Create(), 5),
            _ => throw Unknown(name),
        };
        byte[] salt = parameters.ReadOctetString();
        int iterations = (int)parameters.ReadInteger();
        cipher.Key = Derive(password, salt, iterations, KeyPurpose, keyBytes);
        cipher.IV = Derive(password, salt, iterations, IvPurpose, cipher.BlockSize / 8);
        return cipher;
    }

    /// <summary>The key derivation of RFC 7292, appendix B.2, with SHA-1.</summary>
    private static byte[] Derive(string password, byte[] salt, int iterations, byte purpose, int length)
    {
        const int Block = 64;
        static byte[] FillBlocks(byte[] bytes) => [.. Enumerable.Range(0, (bytes.Length + Block - 1) / Block * Block).Select(i => bytes[i % bytes.Length])];
        byte[] input = [.. FillBlocks([purpose]), .. FillBlocks(salt), .. FillBlocks(Encoding.BigEndianUnicode.GetBytes(password + '\0'))];
        List<byte> derived = [];
        while (derived.Count < length)
        {
            byte[] hash = input;
            for (int i = 0; i < iterations; i++)
            {
                hash = SHA1.HashData(hash);
            }

            derived.AddRange(hash);
            byte[] addend = FillBlocks(hash);
            for (int start = Block; start < input.Length; start += Block)
            {
                for (int i = Block - 1, carry = 1; i >= 0; i--, carry >>= 8)
                {
                    carry += input[start + i] + addend[i];
                    input[start + i] = (byte)carry;
                }
            }
        }

        return [.. derived.Take(length)];
    }
#pragma warning restore CA5350, CA5351, CA5379

    private static StoreException Unknown(string algorithm) => new($"its certificates are encrypted with {algorithm}, which is not supported");
}
