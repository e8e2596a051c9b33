using System.Buffers.Text;
using System.Diagnostics;
using System.Net.Sockets;
using System.Text;

namespace Compat.Load.Protocol;

/// <summary>A keep-alive HTTP/1.1 connection that costs two system calls per request, so that the server is what is measured. Responses need a Content-Length.</summary>
internal sealed class HttpConnection : IDisposable
{
    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true, ReceiveTimeout = 120_000 };
    private readonly byte[] _received = new byte[64 * 1024];
    private int _start;
    private int _end;

    public HttpConnection(Uri server)
    {
        try
        {
            _socket.Connect(server.IdnHost, server.Port);
        }
        catch (SocketException)
        {
            _socket.Dispose();
            throw;
        }
    }

    /// <summary>When the last request was sent.</summary>
    public long SentTimestamp { get; private set; }

    private ReadOnlySpan<byte> Unread => _received.AsSpan(_start.._end);

    /// <summary>A GET, or a POST if there is a body.</summary>
    public static byte[] Request(Uri server, string path, string? json = null) => Encoding.UTF8.GetBytes(json is null
        ? $"GET {path} HTTP/1.1\r\nHost: {server.Authority}\r\n\r\n"
        : $"POST {path} HTTP/1.1\r\nHost: {server.Authority}\r\nContent-Type: application/json\r\nContent-Length: {Encoding.UTF8.GetByteCount(json)}\r\n\r\n{json}");

    /// <summary>Sends one request, or several in a row.</summary>
    public void Send(ReadOnlySpan<byte> request)
    {
        SentTimestamp = Stopwatch.GetTimestamp();
        _socket.Send(request);
    }

    /// <summary>Waits for the response and returns whether its status is 200. The body is valid until the next call.</summary>
    public bool Receive(out ReadOnlySpan<byte> body)
    {
        int headerEnd;
        while ((headerEnd = Unread.IndexOf("\r\n\r\n"u8)) < 0)
        {
            ReceiveMore();
        }

        var name = "Content-Length: "u8;
        var position = Unread[..headerEnd].IndexOf(name);
        if (position < 0 || !Utf8Parser.TryParse(Unread[(position + name.Length)..], out int length, out _))
        {
            throw new InvalidOperationException("the response has no Content-Length");
        }

        while (Unread.Length < headerEnd + 4 + length)
        {
            ReceiveMore();
        }

        var response = Unread[..(headerEnd + 4 + length)];
        _start += response.Length;
        body = response[^length..];
        return response.StartsWith("HTTP/1.1 200"u8);
    }

    public void Dispose() => _socket.Dispose();

    private void ReceiveMore()
    {
        Unread.CopyTo(_received);
        (_start, _end) = (0, _end - _start);
        _end += _socket.Receive(_received.AsSpan(_end)) is > 0 and var count ? count : throw new IOException("the server closed the connection");
    }
}
