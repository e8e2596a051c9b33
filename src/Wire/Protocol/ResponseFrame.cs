using System.Buffers;
using System.Buffers.Binary;

namespace Compat.Wire;

/// <summary>Responses as they are sent: their length, the header, and the response.</summary>
public static class ResponseFrame
{
    /// <summary>Encodes a response. The version is the request's, unless that one is unsupported.</summary>
    public static byte[] Encode(RequestHeader request, IWireMessage response, short version)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteInt32(0);
        new ResponseHeader(request.CorrelationId).Write(ref writer, request.Key, version);
        response.Write(ref writer, version);
        writer.Flush();
        byte[] frame = output.WrittenSpan.ToArray();
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - sizeof(int));
        return frame;
    }
}
