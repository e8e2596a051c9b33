using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Unicode;

namespace Compat.Security.Tls;

/// <summary>Formats a certificate's name as Java does (RFC 2253), because ACLs and super.users use that form.</summary>
internal static class DistinguishedName
{
    /// <summary>Writes a name: <c>CN=alice,OU=Dev,O=Test</c>.</summary>
    /// <exception cref="CryptographicException">It is damaged.</exception>
    public static string Format(X500DistinguishedName name)
    {
        try
        {
            List<string> parts = [];
            AsnReader sequence = new AsnReader(name.RawData, AsnEncodingRules.BER).ReadSequence();
            while (sequence.HasData)
            {
                parts.Add(FormatPart(sequence.ReadSetOf(skipSortOrderValidation: true)));
            }

            parts.Reverse();
            return string.Join(',', parts);
        }
        catch (AsnContentException e)
        {
            throw new CryptographicException("The name in the certificate is damaged.", e);
        }
    }

    private static string FormatPart(AsnReader set)
    {
        List<string> attributes = [];
        while (set.HasData)
        {
            AsnReader attribute = set.ReadSequence();
            string type = attribute.ReadObjectIdentifier();
            ReadOnlyMemory<byte> value = attribute.ReadEncodedValue();
            attributes.Add(KeywordOf(type) is { } keyword && TextOf(value) is { } text ? $"{keyword}={Escape(text)}" : $"{type}=#{Convert.ToHexStringLower(value.Span)}");
        }

        return string.Join('+', attributes);
    }

    // The keywords of RFC 2253. Other attributes are written as an OID with a hexadecimal value.
    private static string? KeywordOf(string type) => type switch
    {
        "2.5.4.3" => "CN",
        "2.5.4.6" => "C",
        "2.5.4.7" => "L",
        "2.5.4.8" => "ST",
        "2.5.4.9" => "STREET",
        "2.5.4.10" => "O",
        "2.5.4.11" => "OU",
        "0.9.2342.19200300.100.1.1" => "UID",
        "0.9.2342.19200300.100.1.25" => "DC",
        _ => null,
    };

    /// <summary>Null if the value is no text. Its hexadecimal form then keeps two such names apart.</summary>
    private static string? TextOf(ReadOnlyMemory<byte> value)
    {
        var reader = new AsnReader(value, AsnEncodingRules.BER);
        Asn1Tag tag = reader.PeekTag();
        var type = (UniversalTagNumber)tag.TagValue;
        if (tag.TagClass != TagClass.Universal)
        {
            return null;
        }

        // Java and OpenSSL do not check these alphabets, and real certificates have _, *, @ or & in a PrintableString.
        if (type is UniversalTagNumber.PrintableString or UniversalTagNumber.IA5String && !tag.IsConstructed)
        {
            ReadOnlySpan<byte> bytes = reader.PeekContentBytes().Span;
            return Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : null;
        }

        try
        {
            return type is UniversalTagNumber.UTF8String or UniversalTagNumber.PrintableString or UniversalTagNumber.T61String
                or UniversalTagNumber.IA5String or UniversalTagNumber.BMPString
                ? reader.ReadCharacterString(type)
                : null;
        }
        catch (AsnContentException)
        {
            return null;
        }
    }

    private static string Escape(string text)
    {
        var escaped = new StringBuilder(text.Length);
        for (int i = 0; i < text.Length; i++)
        {
            bool isBlankAtEdge = text[i] == ' ' && (i == 0 || i == text.Length - 1);
            if (isBlankAtEdge || ",=+<>#;\"\\".Contains(text[i], StringComparison.Ordinal))
            {
                escaped.Append('\\');
            }

            escaped.Append(text[i]);
        }

        return escaped.ToString();
    }
}
