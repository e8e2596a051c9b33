using System.Buffers.Binary;
using System.Net.Sockets;
using Compat.Brokers.Tests.Coverage;
using Compat.Wire;

namespace Compat.Brokers.Tests.Transport;

/// <summary>A client that speaks the protocol over a socket, by hand.</summary>
internal sealed class SocketClient : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly TcpClient _client;
    private int _lastCorrelationId;

    public SocketClient(TcpClient client) => _client = client;

    public async Task SendAsync(byte[] bytes) => await _client.GetStream().WriteAsync(bytes);

    public async Task<TResponse> AskAsync<TRequest, TResponse>(TRequest request, short version)
        where TRequest : IWireMessage<TRequest>, IRequest
        where TResponse : IWireMessage<TResponse>
    {
        AskedVersions.Note(TRequest.Key, version);
        await SendAsync(TestClient.Encode(TRequest.Key, version, ++_lastCorrelationId, body => body.Write(request, version)));
        return await ReadAsync<TResponse>(TRequest.Key, version, _lastCorrelationId);
    }

    /// <summary>Sends two requests in one write and returns their answers.</summary>
    public async Task<(TFirst First, TSecond Second)> AskTogetherAsync<TFirst, TSecond>(
        IRequest<TFirst> first, short firstVersion, IRequest<TSecond> second, short secondVersion)
        where TFirst : IWireMessage<TFirst>
        where TSecond : IWireMessage<TSecond>
    {
        byte[] one = TestClient.Encode(first.RequestKey, firstVersion, ++_lastCorrelationId, body => body.Write(first, firstVersion));
        byte[] other = TestClient.Encode(second.RequestKey, secondVersion, ++_lastCorrelationId, body => body.Write(second, secondVersion));
        await SendAsync([.. one, .. other]);
        return (
            await ReadAsync<TFirst>(first.RequestKey, firstVersion, _lastCorrelationId - 1),
            await ReadAsync<TSecond>(second.RequestKey, secondVersion, _lastCorrelationId));
    }

    /// <summary>The next answer without its length; null when the connection was closed.</summary>
    public async Task<byte[]?> ReadFrameAsync()
    {
        byte[]? length = await ReadAsync(4);
        return length is null ? null : await ReadAsync(BinaryPrimitives.ReadInt32BigEndian(length));
    }

    public void Dispose() => _client.Dispose();

    private async Task<TResponse> ReadAsync<TResponse>(ApiKey key, short version, int correlationId)
        where TResponse : IWireMessage<TResponse>
    {
        byte[] frame = await ReadFrameAsync() ?? throw new InvalidOperationException("The connection was closed.");
        var reader = new WireReader(frame);
        Assert.Equal(correlationId, ResponseHeader.Read(ref reader, key, version).CorrelationId);
        return TResponse.Read(ref reader, version);
    }

    private async Task<byte[]?> ReadAsync(int count)
    {
        byte[] bytes = new byte[count];
        try
        {
            await _client.GetStream().ReadExactlyAsync(bytes).AsTask().WaitAsync(Patience);
            return bytes;
        }
        catch (IOException)
        {
            return null;
        }
    }
}
