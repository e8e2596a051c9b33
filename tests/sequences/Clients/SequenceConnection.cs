using System.Net;
using System.Net.Sockets;

namespace Compat.Sequences.Tests;

/// <summary>A connection with at most one request in flight.</summary>
internal sealed class SequenceConnection : IDisposable
{
    private readonly TcpClient _client = new(AddressFamily.InterNetwork) { NoDelay = true };
    private readonly int _port;
    private StreamConnection? _frames;
    private RequestHeader _header;

    public SequenceConnection(int port) => _port = port;

    public async Task SendAsync<T>(IRequest<T> request, int version)
        where T : IWireMessage<T>
    {
        if (_frames is null)
        {
            await _client.ConnectAsync(IPAddress.Loopback, _port);
            _frames = new(_client.GetStream());
        }

        _header = new(request.RequestKey, (short)version, _header.CorrelationId + 1, "sequences");
        await _frames.SendRequestAsync(_header, request);
    }

    public async Task<T> ReceiveAsync<T>()
        where T : IWireMessage<T>
    {
        (int correlationId, T response) = await _frames!.ReadAsync<T>(_header.Key, _header.Version).WaitAsync(Wait.Limit);
        Assert.Equal(_header.CorrelationId, correlationId);
        return response;
    }

    public async Task<T> ExchangeAsync<T>(IRequest<T> request, int version)
        where T : IWireMessage<T>
    {
        await SendAsync(request, version);
        return await ReceiveAsync<T>();
    }

    /// <summary>Repeats the request while a coordinator is busy, as clients do.</summary>
    public async Task<T> AskAsync<T>(IRequest<T> request, int version)
        where T : IWireMessage<T>, IResponse
    {
        T response = await Polling.UntilAsync(() => ExchangeAsync(request, version), each => !IsBusy(each));
        return IsBusy(response) ? throw new TimeoutException($"{request.RequestKey} keeps getting {response.FirstError()}.") : response;
    }

    public Task<bool> HasResponseAsync(int limitMs) =>
        Polling.UntilAsync(() => Task.FromResult(_client.Client.Poll(0, SelectMode.SelectRead)), isReadable => isReadable, limitMs);

    public void Dispose() => _client.Dispose();

    private static bool IsBusy(IResponse response) => (response.FindErrors() ?? []).Exists(error => error.Code
        is ErrorCode.CoordinatorLoadInProgress or ErrorCode.CoordinatorNotAvailable or ErrorCode.NotCoordinator or ErrorCode.ConcurrentTransactions);
}
