using System.Buffers.Binary;
using Compat.Wire.Records;

namespace Compat.Wire;

/// <summary>Requests as they are sent: their length, the header, and the request.</summary>
public static class RequestFrame
{
    /// <summary>Encodes a request in the version that its header names.</summary>
    public static byte[] Encode(RequestHeader header, IWireMessage request)
    {
        using PooledBufferWriter frame = EncodePooled(header, request);
        return frame.Written.ToArray();
    }

    /// <summary>Encodes a request into a pooled buffer, which the caller disposes of.</summary>
    public static PooledBufferWriter EncodePooled(RequestHeader header, IWireMessage request)
    {
        var output = new PooledBufferWriter();
        var writer = new WireWriter(output);
        writer.WriteInt32(0);
        header.Write(ref writer);
        request.Write(ref writer, header.Version);
        writer.Flush();
        BinaryPrimitives.WriteInt32BigEndian(output.Written, output.Count - sizeof(int));
        return output;
    }
}
