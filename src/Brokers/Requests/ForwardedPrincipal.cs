using System.Buffers;
using System.Buffers.Binary;
using Compat.Platform.Network;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Requests;

/// <summary>The principal in a forwarded request, in Kafka's format: a version followed by the principal.</summary>
internal static class ForwardedPrincipal
{
    private const short PrincipalVersion = 0;

    /// <summary>Reads a principal and whether it authenticated with a delegation token; null if the bytes are malformed.</summary>
    public static (Principal Principal, bool IsTokenAuthenticated)? TryRead(ReadOnlyMemory<byte>? bytes)
    {
        if (bytes is not { Length: > sizeof(short) } principal)
        {
            return null;
        }

        try
        {
            var reader = new WireReader(principal);
            DefaultPrincipalData data = DefaultPrincipalData.Read(ref reader, reader.ReadInt16());
            return reader.IsAtEnd ? (new Principal(data.Type, data.Name), data.TokenAuthenticated) : null;
        }
        catch (WireFormatException)
        {
            return null;
        }
    }

    /// <summary>Writes a principal.</summary>
    public static ReadOnlyMemory<byte> Write(Principal principal, bool isByToken)
    {
        var output = new ArrayBufferWriter<byte>();
        BinaryPrimitives.WriteInt16BigEndian(output.GetSpan(sizeof(short)), PrincipalVersion);
        output.Advance(sizeof(short));
        var writer = new WireWriter(output);
        new DefaultPrincipalData { Type = principal.Type, Name = principal.Name, TokenAuthenticated = isByToken }.Write(ref writer, PrincipalVersion);
        writer.Flush();
        return output.WrittenMemory;
    }
}
