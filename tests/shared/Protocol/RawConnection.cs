using System.Buffers.Binary;
using Compat.Wire;

namespace Compat.Tests;

/// <summary>Exchanges frames of the Kafka protocol, without negotiation or retries. A derived class supplies the transport.</summary>
internal abstract class RawConnection
{
    private byte[]? _length;

    /// <summary>The size of the largest response that is read; null for any size.</summary>
    public int? MaxResponseBytes { get; init; }

    protected virtual bool AllowsTrailingBytes => true;

    public Task SendRequestAsync(RequestHeader header, IWireMessage request) => WriteAsync(RequestFrame.Encode(header, request));

    /// <summary>Waits for the next response.</summary>
    public async Task<(int CorrelationId, TResponse Response)> ReadAsync<TResponse>(ApiKey key, short version)
        where TResponse : IWireMessage<TResponse>
    {
        byte[] frame = await ReadFrameAsync() ?? throw Closed();
        var reader = new WireReader(frame);
        ResponseHeader header = ResponseHeader.Read(ref reader, key, version);
        TResponse response = TResponse.Read(ref reader, version);
        Assert.True(AllowsTrailingBytes || reader.IsAtEnd, "The answer has bytes left over.");
        return (header.CorrelationId, response);
    }

    /// <summary>Waits for the connection to be closed; fails when a response arrives first.</summary>
    public async Task AssertClosedAsync() => Assert.Null(await ReadFrameAsync());

    /// <summary>Waits until the next response begins to arrive, and reads only its length.</summary>
    public async Task UntilAnsweredAsync() => _length = await ReadExactlyAsync(sizeof(int)) ?? throw Closed();

    /// <summary>The next response as bytes, without its length; null when the connection was closed.</summary>
    public async Task<byte[]?> ReadFrameAsync()
    {
        byte[]? length = _length ?? await ReadExactlyAsync(sizeof(int));
        _length = null;
        if (length is null)
        {
            return null;
        }

        int size = BinaryPrimitives.ReadInt32BigEndian(length);
        if (MaxResponseBytes is { } limit && (size < 0 || size > limit))
        {
            throw new WireFormatException($"an answer of {size} bytes");
        }

        return await ReadExactlyAsync(size);
    }

    /// <summary>Waits for the next response, which must have this correlation id.</summary>
    protected async Task<TResponse> ReadResponseAsync<TResponse>(ApiKey key, short version, int correlationId)
        where TResponse : IWireMessage<TResponse>
    {
        (int answered, TResponse response) = await ReadAsync<TResponse>(key, version);
        Assert.Equal(correlationId, answered);
        return response;
    }

    protected abstract Task WriteAsync(byte[] frame);

    /// <summary>Returns null or throws if the connection closes first.</summary>
    protected abstract Task<byte[]?> ReadExactlyAsync(int count);

    private static InvalidOperationException Closed() => new("The connection was closed.");
}
