using System.Buffers.Binary;
using Compat.Wire;

namespace Compat.Brokers.Tests.Monitoring;

/// <summary>One request in a fixed version over a stream, without the negotiation of a real client.</summary>
internal static class KafkaExchange
{
    /// <summary>The largest answer that is read.</summary>
    private const int MaxResponseBytes = 1024 * 1024;

    /// <summary>Sends a request and reads its answer.</summary>
    /// <exception cref="IOException">The connection ended.</exception>
    /// <exception cref="WireFormatException">The answer is none.</exception>
    public static async Task<TResponse> AskAsync<TRequest, TResponse>(Stream stream, TRequest request, short version, CancellationToken cancellation)
        where TRequest : IWireMessage<TRequest>, IRequest
        where TResponse : IWireMessage<TResponse>
    {
        await stream.WriteAsync(RequestFrame.Encode(new RequestHeader(TRequest.Key, version, version, "health"), request), cancellation);
        byte[] length = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(length, cancellation);
        int size = BinaryPrimitives.ReadInt32BigEndian(length);
        if (size is < 0 or > MaxResponseBytes)
        {
            throw new WireFormatException($"an answer of {size} bytes");
        }

        byte[] answer = new byte[size];
        await stream.ReadExactlyAsync(answer, cancellation);
        return Decode<TResponse>(answer, TRequest.Key, version);
    }

    private static TResponse Decode<TResponse>(byte[] answer, ApiKey key, short version)
        where TResponse : IWireMessage<TResponse>
    {
        WireReader reader = new(answer);
        ResponseHeader.Read(ref reader, key, version);
        return TResponse.Read(ref reader, version);
    }
}
