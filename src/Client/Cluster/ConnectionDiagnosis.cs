using Compat.Client.Peers;
using Compat.Platform.Network;
using Compat.Security;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Cluster;

/// <summary>
/// Finds the wrong setting behind a failed first contact. A broker just closes a connection that uses the wrong protocol, so this class asks the port what
/// it expects. It reports only what a response proves, because a starting or stopping broker closes connections too.
/// </summary>
internal sealed class ConnectionDiagnosis(ClientSecurity security, string clientId, TimeProvider time)
{
    private const string HttpProblem = $"{ForeignResponse.SpeaksHttp}; use the port of a Kafka listener";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <summary>A fatal error that names the setting to change; null if the failure may be temporary.</summary>
    public async Task<KafkaException?> FindWrongSettingAsync(BrokerEndpoint endpoint, CloseKind kind, string reason, CancellationToken cancellation)
    {
        if (kind == CloseKind.WrongCredentials)
        {
            bool hasPassword = security.Login is { Tokens: null, Iam: null };
            return new KafkaException(ErrorCode.SaslAuthenticationFailed, hasPassword ? $"wrong user name or password ({reason})" : reason) { Cause = kind };
        }

        using var timeout = new CancellationTokenSource(Limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        CloseReason? problem = await FindProblemAsync(endpoint, reason, either.Token);
        return problem is null ? null : new KafkaException(ErrorCode.InvalidConfig, PeerConnection.WithAddress(endpoint, problem.Text)) { Cause = problem.Kind };
    }

    private async Task<CloseReason?> FindProblemAsync(BrokerEndpoint endpoint, string reason, CancellationToken cancellation)
    {
        using (IByteChannel? open = (await security.Plain.DialAsync(endpoint.Host, endpoint.Port, cancellation)).Channel)
        {
            if (open is null)
            {
                return null;
            }
        }

        var withoutLogin = new SecuredDialer(security.Plain, security.Tls, null);
        if (await SpeaksOnlyHttpAsync(withoutLogin, endpoint, cancellation))
        {
            return CloseReason.Other(HttpProblem);
        }

        if (await AskForSaslAsync(withoutLogin, endpoint, cancellation) is { } sasl)
        {
            return CompareSasl(sasl) is { } difference ? CloseReason.Other(difference) : null;
        }

        if (await SpeaksTlsAsync(endpoint, cancellation))
        {
            return security.Tls is null
                ? new CloseReason(CloseKind.TlsMismatch, "that port expects TLS; set security.protocol=SSL or SASL_SSL")
                : new CloseReason(CloseKind.TlsFailed, $"{reason}; check ssl.truststore.*, and ssl.keystore.* if the broker requires a client certificate");
        }

        if (security.Tls is null)
        {
            return null;
        }

        if (await SpeaksOnlyHttpAsync(security.Plain, endpoint, cancellation))
        {
            return CloseReason.Other(HttpProblem);
        }

        return await AskForSaslAsync(security.Plain, endpoint, cancellation) is { } plain
            ? new CloseReason(CloseKind.TlsMismatch, $"that port does not speak TLS; set security.protocol={(ExpectsSasl(plain) ? "SASL_PLAINTEXT" : "PLAINTEXT")}")
            : null;
    }

    private static bool ExpectsSasl(SaslHandshakeResponse response) => response.ErrorCode == ErrorCode.UnsupportedSaslMechanism;

    private string? CompareSasl(SaslHandshakeResponse response)
    {
        string offered = string.Join(" or ", response.Mechanisms);
        return (ExpectsSasl(response), security.Login) switch
        {
            (true, null) => $"that port expects SASL; set security.protocol={(security.Tls is null ? "SASL_PLAINTEXT" : "SASL_SSL")}, sasl.mechanism={offered} and sasl.jaas.config",
            (true, { Mechanism: var mechanism }) when !response.Mechanisms.Contains(mechanism) => $"that port does not offer {mechanism}; set sasl.mechanism={offered}",
            (false, not null) => $"that port does not use SASL; set security.protocol={(security.Tls is null ? "PLAINTEXT" : "SSL")}",
            _ => null,
        };
    }

    /// <summary>Asks for a mechanism without a name. A SASL listener responds with its mechanisms, and any other with ILLEGAL_SASL_STATE.</summary>
    private async Task<SaslHandshakeResponse?> AskForSaslAsync(IChannelDialer dialer, BrokerEndpoint endpoint, CancellationToken cancellation)
    {
        if ((await dialer.DialAsync(endpoint.Host, endpoint.Port, cancellation)).Channel is not { } channel)
        {
            return null;
        }

        var link = new PeerLink(channel, clientId, time);
        using CancellationTokenRegistration tooLate = cancellation.Register(() => link.Break("no answer in time"));
        _ = link.RunAsync();
        PeerResult<SaslHandshakeResponse> answer = await link.AskAsync(new SaslHandshakeRequest(), version: 1);
        link.Break("closed on this side");
        return answer.IsAnswered ? answer.Response : null;
    }

    /// <summary>
    /// Whether a Kafka request gets an HTTP response. An HTTP request would prove nothing, because our listeners also serve the console.
    /// </summary>
    private async Task<bool> SpeaksOnlyHttpAsync(IChannelDialer dialer, BrokerEndpoint endpoint, CancellationToken cancellation)
    {
        // Many web servers respond only after an empty line, so the correlation id is CR LF CR LF.
        const int EmptyLine = 0x0D0A0D0A;
        byte[] request = RequestFrame.Encode(new RequestHeader(ApiKey.ApiVersions, 0, EmptyLine, clientId), new ApiVersionsRequest());
        using IByteChannel? channel = (await dialer.DialAsync(endpoint.Host, endpoint.Port, cancellation)).Channel;
        using CancellationTokenRegistration tooLate = cancellation.Register(() => channel?.Abort());
        if (channel is null || !await channel.SendAsync([request]))
        {
            return false;
        }

        // With this limit, the reader stops after the length.
        var reader = new FrameReader(channel);
        await reader.ReadAsync(maxFrameBytes: 0);
        return reader.RefusedBytes is { } length && ForeignResponse.IsHttp(length);
    }

    /// <summary>Offers a TLS 1.2 handshake with only the null cipher suite, which a TLS server refuses with an alert.</summary>
    private async Task<bool> SpeaksTlsAsync(BrokerEndpoint endpoint, CancellationToken cancellation)
    {
        const byte Alert = 21, Handshake = 22;
        byte[] hello = [Handshake, 3, 1, 0, 45, 1, 0, 0, 41, 3, 3, .. new byte[32], 0, 0, 2, 0, 0, 1, 0];
        using IByteChannel? channel = (await security.Plain.DialAsync(endpoint.Host, endpoint.Port, cancellation)).Channel;
        using CancellationTokenRegistration tooLate = cancellation.Register(() => channel?.Abort());
        byte[] first = new byte[1];
        return channel is not null && await channel.SendAsync([hello]) && await channel.ReceiveAsync(first) == 1 && first[0] is Alert or Handshake;
    }
}
