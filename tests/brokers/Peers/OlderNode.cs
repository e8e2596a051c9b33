using System.Buffers;
using System.Buffers.Binary;
using Compat.Brokers.Transport;
using Compat.Platform.Network;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Peers;

/// <summary>
/// A node that knows ApiVersions up to a version, as Apache Kafka 4.0 to 4.3 know it up to 4. Like theirs, its answer to a later one is in
/// version 0 and names nothing but ApiVersions.
/// </summary>
internal sealed class OlderNode(short newestApiVersions, ErrorCode error = ErrorCode.None)
{
    private readonly List<short> _asked = [];

    /// <summary>The versions of ApiVersions that it was asked for. Read after an answer has come.</summary>
    public IReadOnlyList<short> Asked => _asked;

    /// <summary>Serves one connection until it ends.</summary>
    public async Task ServeAsync(IChannelListener listener)
    {
        using IByteChannel channel = (await listener.AcceptAsync()).Channel!;
        var requests = new FrameReader(channel);
        while (await requests.ReceiveAsync() == ReceiveStatus.Received)
        {
            while (requests.TryRead(int.MaxValue, out Frame frame))
            {
                byte[] answer = Answer(frame.Memory);
                frame.Buffer.Release();
                await channel.SendAsync([answer]);
            }
        }
    }

    private byte[] Answer(ReadOnlyMemory<byte> request)
    {
        var reader = new WireReader(request);
        RequestHeader header = RequestHeader.Read(ref reader, null);
        if (header.Key != ApiKey.ApiVersions)
        {
            return Encode(header, new ListGroupsResponse { Groups = [new() { GroupId = "group" }] }, header.Version);
        }

        _asked.Add(header.Version);
        ApiVersionsResponse.ApiVersion own = new() { ApiKey = (short)ApiKey.ApiVersions, MaxVersion = newestApiVersions };
        return header.Version > newestApiVersions
            ? Encode(header, new ApiVersionsResponse { ErrorCode = ErrorCode.UnsupportedVersion, ApiKeys = [own] }, 0)
            : Encode(header, new ApiVersionsResponse { ErrorCode = error, ApiKeys = [own, new() { ApiKey = (short)ApiKey.ListGroups, MaxVersion = 4 }] }, header.Version);
    }

    private static byte[] Encode(RequestHeader request, IWireMessage answer, short version)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(output);
        writer.WriteInt32(0);
        new ResponseHeader(request.CorrelationId).Write(ref writer, request.Key, version);
        answer.Write(ref writer, version);
        writer.Flush();
        byte[] frame = output.WrittenSpan.ToArray();
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - sizeof(int));
        return frame;
    }
}
