using System.Buffers.Binary;
using Compat.Brokers.Transport;
using Compat.Platform.Network;
using Compat.Security.Sasl;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Security;

/// <summary>Builds the listener's ApiVersions response.</summary>
internal delegate ApiVersionsResponse VersionsAnswer(ApiVersionsRequest request, short version, ConnectionInfo connection);

/// <summary>
/// Serves a SASL connection until its client is authenticated. It accepts one ApiVersions request, SaslHandshake, and the mechanism's messages.
/// Those arrive in SaslAuthenticate requests, or without a header after SaslHandshake v0. Any other request closes the connection.
/// </summary>
internal sealed class SaslLogin(Func<SaslServer> server, VersionsAnswer versions, Connection connection, IByteChannel channel, FrameReader reader)
{
    private readonly SaslServer _server = server();
    private SaslConversation? _conversation;
    private bool _hasVersions;
    private bool _isWithoutHeaders;

    /// <summary>Runs the login. Returns false if the connection must close.</summary>
    public async ValueTask<bool> RunAsync()
    {
        while (await reader.ReadAsync(_server.MaxReceiveBytes) is { } frame)
        {
            try
            {
                if (!await AnswerAsync(frame.Memory))
                {
                    return false;
                }
            }
            catch (WireFormatException e)
            {
                connection.Close($"it sent a malformed request before authentication: {e.Message}");
                return false;
            }
            finally
            {
                frame.Buffer.Release();
            }

            if (_conversation?.Principal is { } principal)
            {
                connection.Info.Principal = principal;
                connection.Info.IsTokenAuthenticated = _conversation.TokenId is not null;
                connection.Info.Session = _conversation.Session is { } session ? new SaslSession(server, principal, session, _conversation.TokenId) : null;
                return true;
            }
        }

        if (reader.RefusedBytes is int refused)
        {
            if (!_hasVersions && _conversation is null && connection.LeaveToHttp(refused))
            {
                return false;
            }

            connection.Close(ForeignProtocol.Describe(refused, connection.Info.Protocol) ?? new CloseReason(
                CloseKind.LoginTooLarge,
                $"a message of {refused} bytes was announced before it was logged in, 1 to {_server.MaxReceiveBytes} are allowed by sasl.server.max.receive.size"));
        }
        else if (_conversation is { Refusal: null, Doubt: { } doubt })
        {
            // Many clients disconnect without acknowledging a rejection.
            connection.Close(doubt);
        }

        return false;
    }

    private ValueTask<bool> AnswerAsync(ReadOnlyMemory<byte> frame)
    {
        if (_isWithoutHeaders)
        {
            return AnswerBareAsync(frame);
        }

        var request = new WireReader(frame);
        RequestHeader header = RequestHeader.Read(ref request);
        connection.Info.ClientId = header.ClientId;
        bool isKnown = ApiCatalog.TryGet(header.Key, out ApiInfo api) && header.Version >= api.MinVersion && header.Version <= api.LatestStableVersion;
        return header.Key switch
        {
            ApiKey.ApiVersions when !_hasVersions && _conversation is null => AnswerVersionsAsync(header, isKnown ? ApiVersionsRequest.Read(ref request, header.Version) : null),
            ApiKey.SaslHandshake when isKnown && _conversation is null => ChooseAsync(header, SaslHandshakeRequest.Read(ref request, header.Version)),
            ApiKey.SaslAuthenticate when isKnown && _conversation is not null => AnswerMessageAsync(header, SaslAuthenticateRequest.Read(ref request, header.Version)),
            _ => RefuseAsync(header, isKnown),
        };
    }

    private async ValueTask<bool> AnswerVersionsAsync(RequestHeader header, ApiVersionsRequest? request)
    {
        if (request is null)
        {
            // The client needs only the versions of ApiVersions itself to retry.
            ApiInfo api = ApiCatalog.Get(ApiKey.ApiVersions);
            ApiVersionsResponse unknown = new()
            {
                ErrorCode = ErrorCode.UnsupportedVersion,
                ApiKeys = [new() { ApiKey = (short)api.Key, MinVersion = api.MinVersion, MaxVersion = api.LatestStableVersion }],
            };
            return await SendAsync(header, unknown, version: 0);
        }

        ApiVersionsResponse answer = versions(request, header.Version, connection.Info);
        _hasVersions = answer.ErrorCode == ErrorCode.None;
        return await SendAsync(header, answer, header.Version);
    }

    private async ValueTask<bool> ChooseAsync(RequestHeader header, SaslHandshakeRequest request)
    {
        _conversation = new SaslConversation(_server, former: null);
        SaslHandshakeResponse response = await _conversation.ChooseAsync(request.Mechanism);
        _isWithoutHeaders = header.Version == 0;
        return await SendAsync(header, response, header.Version) && !EndIfRefused();
    }

    private async ValueTask<bool> AnswerMessageAsync(RequestHeader header, SaslAuthenticateRequest request)
    {
        SaslAuthenticateResponse response = await _conversation!.AnswerAsync(request);
        return await SendAsync(header, response, header.Version) && !EndIfRefused();
    }

    private async ValueTask<bool> AnswerBareAsync(ReadOnlyMemory<byte> message)
    {
        SaslReply reply = await _conversation!.AnswerAsync(message);
        if (EndIfRefused())
        {
            // Without headers, the protocol has no way to report an error.
            return false;
        }

        byte[] answer = new byte[sizeof(int) + reply.Message.Length];
        BinaryPrimitives.WriteInt32BigEndian(answer, reply.Message.Length);
        reply.Message.CopyTo(answer.AsMemory(sizeof(int)));
        return await channel.SendAsync([answer]);
    }

    private bool EndIfRefused()
    {
        if (_conversation?.Refusal is { } reason)
        {
            connection.Close(reason);
        }

        return _conversation?.Refusal is not null;
    }

    /// <summary>Closes the connection. A SaslHandshake or ApiVersions request during the exchange first gets ILLEGAL_SASL_STATE.</summary>
    private async ValueTask<bool> RefuseAsync(RequestHeader header, bool isKnown)
    {
        if (isKnown && _conversation is not null && header.Key is ApiKey.SaslHandshake or ApiKey.ApiVersions)
        {
            await _server.DelayRejectionAsync();
            IWireMessage response = header.Key == ApiKey.SaslHandshake
                ? new SaslHandshakeResponse { ErrorCode = ErrorCode.IllegalSaslState }
                : new ApiVersionsResponse { ErrorCode = ErrorCode.IllegalSaslState };
            await SendAsync(header, response, header.Version);
        }

        if (_conversation?.Doubt is { } doubt)
        {
            connection.Close(doubt);
            return false;
        }

        string protocol = SecurityProtocols.NameOf(connection.Info.Protocol);
        connection.Close(new CloseReason(
            CloseKind.NotLoggedIn, $"it sent {header.Key} v{header.Version} before it was logged in (clients need security.protocol={protocol})"));
        return false;
    }

    private ValueTask<bool> SendAsync(RequestHeader header, IWireMessage response, short version) =>
        channel.SendAsync([ResponseFrame.Encode(header, response, version)]);
}
