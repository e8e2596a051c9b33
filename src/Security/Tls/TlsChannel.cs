using System.Net;
using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using Compat.Platform.Network;
using Compat.Security.Configuration;

namespace Compat.Security.Tls;

/// <summary>A channel with TLS around another one, on either side of the connection.</summary>
public sealed class TlsChannel : IByteChannel
{
    /// <summary>The bytes that are encrypted before a send: several TLS records of at most 16 KiB each.</summary>
    internal const int PieceBytes = 64 * 1024;

    private const byte HandshakeRecord = 22;
    private const string NoTls = "it does not speak TLS, which this listener does";

    private readonly IByteChannel _channel;
    private readonly ChannelStream _stream;
    private readonly SslStream _tls;
    private readonly TlsSettings _settings;
    private readonly TlsUse _use = new();
    private OpenSslAlerts? _alerts;
    private CloseReason? _certificateProblem;
    private volatile bool _isReady;
    private int _isAborted;

    /// <summary>Wraps an open channel. <see cref="AuthenticateAsync"/> or <see cref="ConnectAsync"/> performs the handshake.</summary>
    public TlsChannel(IByteChannel channel, TlsSettings settings)
    {
        _channel = channel;
        _settings = settings;
        _stream = new ChannelStream(channel, _use);
        _tls = new SslStream(_stream, leaveInnerStreamOpen: false, Validate);
    }

    /// <inheritdoc/>
    public IPEndPoint LocalEndPoint => _channel.LocalEndPoint;

    /// <inheritdoc/>
    public IPEndPoint RemoteEndPoint => _channel.RemoteEndPoint;

    /// <inheritdoc/>
    public CloseReason? Refusal { get; private set; }

    /// <inheritdoc/>
    public bool TryOpen() => true;

    /// <summary>Runs the server's handshake. A plaintext client gets no alert, because it would read that as a length and allocate 352 MB.</summary>
    public async ValueTask<Principal?> AuthenticateAsync()
    {
        switch (await _stream.PeekAsync())
        {
            case null:
                // A port probe.
                return null;
            case >= (byte)'A' and <= (byte)'Z':
                // An HTTP method, not a Kafka length. Closing with unread bytes would reset the connection before a browser has read the
                // response.
                await _channel.SendAsync(["HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nContent-Length: 36\r\nConnection: close\r\n\r\nThis port needs TLS. Use https://.\r\n"u8.ToArray()]);
                await _channel.ReceiveAsync(new byte[16 * 1024]);
                Refusal = new CloseReason(CloseKind.TlsMismatch, $"{NoTls} (HTTP clients need https://)") { IsHttpClient = true };
                return null;
            case not HandshakeRecord:
                Refusal = new CloseReason(CloseKind.TlsMismatch, $"{NoTls} (clients need security.protocol=SSL or SASL_SSL)");
                return null;
        }

        _stream.SendingHandshake = AttachAlerts;
        if (!await HandshakeAsync(() => _tls.AuthenticateAsServerAsync(_settings.ForServer())))
        {
            if (_stream.OffersHttp && Refusal is { } refusal)
            {
                Refusal = refusal with { Text = $"{refusal.Text} (it is an HTTP client)", IsHttpClient = true };
            }

            return null;
        }

        Principal? principal = _settings.PrincipalOf(_tls.RemoteCertificate);
        Refusal = principal is null
            ? new CloseReason(CloseKind.UnmappedCertificate, "no rule of ssl.principal.mapping.rules matches the name in its certificate")
            : null;
        return principal;
    }

    /// <summary>Runs the client's handshake with another node; null if it succeeds, otherwise the reason.</summary>
    public async ValueTask<CloseReason?> ConnectAsync(string host) =>
        await HandshakeAsync(() => _tls.AuthenticateAsClientAsync(_settings.ForClient(host))) ? null : Refusal;

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<int> ReceiveAsync(Memory<byte> buffer)
    {
        try
        {
            _use.Enter();
            return await _tls.ReadAsync(buffer);
        }
        catch (Exception e) when (IsEndOfConnection(e))
        {
            NoteAlert(e);
            return IByteChannel.Failed;
        }
        finally
        {
            _use.Leave();
        }
    }

    /// <summary>Decrypts all read-ahead bytes before it returns, so that the connection holds no buffer while it waits.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<int> ReceiveAnnouncedAsync(Memory<byte> buffer)
    {
        try
        {
            _use.Enter();
            int received = 0;
            int piece;
            do
            {
                _stream.AnnouncedBytes = buffer.Length - received;
                piece = await _tls.ReadAsync(buffer[received..]);
                received += piece;
            }
            while (piece > 0 && received < buffer.Length && _stream.HasAhead);
            return received;
        }
        catch (Exception e) when (IsEndOfConnection(e))
        {
            NoteAlert(e);
            return IByteChannel.Failed;
        }
        finally
        {
            _stream.AnnouncedBytes = 0;
            _use.Leave();
        }
    }

    /// <summary>
    /// Accepts at most all but the last byte, and buffers encrypted bytes that the channel did not accept. The caller therefore always
    /// sends the rest with <see cref="SendAsync"/>, which waits until the buffer is empty.
    /// </summary>
    public int TrySend(ReadOnlySpan<byte> bytes)
    {
        try
        {
            int taken = 0;
            while (taken < bytes.Length - 1 && _stream.TrySendHeld())
            {
                int piece = Math.Min(bytes.Length - 1 - taken, PieceBytes);
                Encrypt(bytes.Slice(taken, piece));
                taken += piece;
            }

            return taken;
        }
        catch (Exception e) when (IsEndOfConnection(e))
        {
            return IByteChannel.Failed;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<bool> SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> segments)
    {
        try
        {
            foreach (ReadOnlyMemory<byte> segment in segments)
            {
                for (int sent = 0; sent < segment.Length; sent += PieceBytes)
                {
                    Encrypt(segment.Span.Slice(sent, Math.Min(segment.Length - sent, PieceBytes)));
                    if (_stream.HeldBytes >= PieceBytes && !await _stream.SendHeldAsync())
                    {
                        return false;
                    }
                }
            }

            return await _stream.SendHeldAsync();
        }
        catch (Exception e) when (IsEndOfConnection(e))
        {
            return false;
        }
    }

    /// <inheritdoc/>
    public void Abort()
    {
        if (Interlocked.Exchange(ref _isAborted, 1) != 0)
        {
            return;
        }

        try
        {
            SendCloseNotify();
        }
        finally
        {
            _channel.Abort();
        }
    }

    /// <summary>Called when no operation is in progress.</summary>
    public void Dispose()
    {
        Abort();
        _tls.Dispose();
        _stream.Drop();
        _channel.Dispose();
    }

    private void Encrypt(ReadOnlySpan<byte> bytes)
    {
        try
        {
            _use.Enter();
            _tls.Write(bytes);
        }
        finally
        {
            _use.Leave();
        }
    }

    private async ValueTask<bool> HandshakeAsync(Func<Task> handshake)
    {
        try
        {
            await handshake();
            _stream.EndHandshake();
            _isReady = true;
            return true;
        }
        catch (Exception e) when (IsEndOfConnection(e))
        {
            CloseReason cause = _certificateProblem ?? Explain(e);
            Refusal = cause with { Text = $"the TLS handshake failed: {cause.Text}" };
            return false;
        }
    }

    /// <summary>Sends close_notify, unless a send, an encryption or a decryption is in progress.</summary>
    private void SendCloseNotify()
    {
        // The stream stays quiet only after encryption has ended.
        if (!_isReady || !_use.TryEnd() || !_stream.IsQuiet)
        {
            return;
        }

        try
        {
            // It only writes to the stream, which buffers the bytes.
            if (_tls.ShutdownAsync().IsCompletedSuccessfully)
            {
                _stream.TrySendHeld();
            }
        }
        catch (Exception e) when (IsEndOfConnection(e))
        {
            // The peer is already gone, or an alert has ended the session.
        }
    }

    private void AttachAlerts()
    {
        _stream.SendingHandshake = null;
        if (_settings.ClientCertificates is var clients and not ClientCertificates.None)
        {
            _alerts = OpenSslAlerts.TryAttach(_tls, _settings.Anchors, clients == ClientCertificates.Required);
        }
    }

    private bool Validate(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        string? problem = _settings.FindProblem(certificate, chain, errors, isServer: _tls.IsServer);
        CloseKind kind = certificate is null && _tls.IsServer ? CloseKind.NoClientCertificate : CloseKind.TlsFailed;
        _certificateProblem = problem is null ? null : new CloseReason(kind, problem);
        return _certificateProblem is null;
    }

    // The runtime passes on some errors of the TLS library as an internal type that derives directly from Exception.
    private static bool IsEndOfConnection(Exception e) => e is not OutOfMemoryException;

    /// <summary>With TLS 1.3, a server refuses a certificate after the client's handshake has ended, so a receive gets the alert.</summary>
    private void NoteAlert(Exception e)
    {
        string reason = e.GetBaseException().Message;
        if (reason.Contains("alert", StringComparison.OrdinalIgnoreCase))
        {
            Refusal = new CloseReason(CloseKind.TlsFailed, $"it ended the TLS session: {reason.TrimEnd('.')}");
        }
    }

    /// <summary>Classifies a failed handshake. The TLS library gives its cause only as the innermost exception's text.</summary>
    private CloseReason Explain(Exception e)
    {
        if (_alerts?.Refusal is { } untrusted)
        {
            return new CloseReason(CloseKind.TlsFailed, untrusted);
        }

        string reason = e.GetBaseException().Message;
        if (reason.Contains("unexpected EOF", StringComparison.OrdinalIgnoreCase) || reason.Contains("0 bytes from the transport", StringComparison.Ordinal))
        {
            string validity = _settings.ValidityProblem() is { } end ? $", which {end}" : "";
            return new CloseReason(CloseKind.TlsFailed, $"the peer closed the connection, which usually means that it does not trust the certificate{validity}");
        }

        return reason.Contains("peer did not return a certificate", StringComparison.Ordinal)
            ? new CloseReason(CloseKind.NoClientCertificate, TlsSettings.NoCertificate)
            : new CloseReason(CloseKind.TlsFailed, reason.TrimEnd('.'));
    }
}
