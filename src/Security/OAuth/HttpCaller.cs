using System.Globalization;
using System.Text;
using Compat.Platform;
using Compat.Security.Tls;

namespace Compat.Security.OAuth;

/// <summary>A request to an identity provider.</summary>
/// <param name="Url">Whom it asks.</param>
internal sealed record HttpCall(Uri Url)
{
    private static readonly TimeSpan UsualTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The fields of a form, which make it a POST; null for a GET.</summary>
    public string? Form { get; init; }

    /// <summary>The value of the header Authorization; null for none.</summary>
    public string? Authorization { get; init; }

    /// <summary>How long it may take to connect.</summary>
    public TimeSpan ConnectTimeout { get; init; } = UsualTimeout;

    /// <summary>How long the answer may take.</summary>
    public TimeSpan ReadTimeout { get; init; } = UsualTimeout;

    /// <summary>The same with other times, where they are given.</summary>
    public HttpCall Within(TimeSpan? connect, TimeSpan? read) => this with { ConnectTimeout = connect ?? ConnectTimeout, ReadTimeout = read ?? ReadTimeout };

    /// <summary>Without the secrets.</summary>
    public override string ToString() => $"{(Form is null ? "GET" : "POST")} {Url}";
}

/// <summary>
/// Asks identity providers by HTTP, one connection a request. The framework's client would make the native binary larger by megabytes, for a request an
/// hour. Redirections are not followed: the settings say whom this node may ask.
/// </summary>
/// <param name="dialer">Makes connections.</param>
/// <param name="tls">Whom to trust with https; null if that is not asked.</param>
/// <param name="time">The clock.</param>
internal sealed class HttpCaller(IChannelDialer dialer, TlsSettings? tls, TimeProvider time)
{
    /// <summary>The largest answer that is taken.</summary>
    internal const int MostBytes = 1024 * 1024;

    private const int FirstBytes = 16 * 1024;

    /// <summary>Asks, and waits for the answer. What goes wrong is a problem of the reply.</summary>
    public async ValueTask<HttpReply> SendAsync(HttpCall call, CancellationToken cancellation)
    {
        using var limit = new CancellationTokenSource(call.ConnectTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellation);
        DialResult dialled = await dialer.DialAsync(call.Url.IdnHost, call.Url.Port, either.Token);
        if (dialled.Channel is not { } channel)
        {
            return HttpReply.Failed(dialled.Reason!);
        }

        using CancellationTokenRegistration tooLate = either.Token.Register(channel.Abort);
        try
        {
            if (call.Url.Scheme == "https")
            {
                var encrypted = new TlsChannel(channel, tls!);
                channel = encrypted;
                if (await encrypted.ConnectAsync(call.Url.IdnHost) is { } problem)
                {
                    return HttpReply.Failed(either.IsCancellationRequested ? "no answer in time" : problem);
                }
            }

            limit.CancelAfter(call.ReadTimeout);
            HttpReply? reply = await channel.SendAsync([Write(call)]) ? await ReceiveAsync(channel) : null;
            return reply ?? HttpReply.Failed(either.IsCancellationRequested ? "no answer in time" : "it ended the connection without an answer");
        }
        catch (FormatException e)
        {
            return HttpReply.Failed(e.Message);
        }
        finally
        {
            channel.Dispose();
        }
    }

    private static byte[] Write(HttpCall call)
    {
        var text = new StringBuilder();
        text.Append(call.Form is null ? "GET " : "POST ").Append(call.Url.PathAndQuery).Append(" HTTP/1.1\r\n");
        text.Append("Host: ").Append(call.Url.Authority).Append("\r\nAccept: application/json\r\nCache-Control: no-cache\r\nConnection: close\r\n");
        if (call.Authorization is not null)
        {
            text.Append("Authorization: ").Append(call.Authorization).Append("\r\n");
        }

        if (call.Form is not null)
        {
            text.Append("Content-Type: application/x-www-form-urlencoded\r\nContent-Length: ")
                .Append(call.Form.Length.ToString(CultureInfo.InvariantCulture)).Append("\r\n");
        }

        return Encoding.ASCII.GetBytes(text.Append("\r\n").Append(call.Form).ToString());
    }

    private static async ValueTask<HttpReply?> ReceiveAsync(IByteChannel channel)
    {
        byte[] buffer = new byte[FirstBytes];
        int length = 0;
        while (true)
        {
            int received = await channel.ReceiveAsync(buffer.AsMemory(length));
            length += Math.Max(received, 0);
            if (received == IByteChannel.Failed)
            {
                return null;
            }

            HttpReply? reply = HttpReply.TryRead(buffer.AsSpan(0, length), hasEnded: received == 0);
            if (reply is not null || received == 0)
            {
                return reply;
            }

            if (length == MostBytes)
            {
                return HttpReply.Failed($"its answer has more than {MostBytes} bytes");
            }

            if (length == buffer.Length)
            {
                Array.Resize(ref buffer, Math.Min(buffer.Length * 4, MostBytes));
            }
        }
    }
}
