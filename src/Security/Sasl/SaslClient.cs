using Compat.Platform.Network;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Security.Sasl;

/// <summary>Logs this node in to another one over a new channel, before its first request.</summary>
public sealed class SaslClient(OwnLogin login, string clientId)
{
    private const int MaxResponseBytes = 1024 * 1024;

    /// <summary>Returns why the login failed, or null, and the means to reauthenticate if the session expires.</summary>
    /// <param name="channel">The connection. Aborting it ends the wait for a response.</param>
    /// <param name="host">The other node's name.</param>
    /// <param name="cancellation">Ends the wait for an identity provider or a KDC.</param>
    public async ValueTask<(CloseReason? Problem, IRenewableLogin? Login)> LogInAsync(
        IByteChannel channel, string host, CancellationToken cancellation = default)
    {
        using var requests = new NewChannel(channel, clientId);
        try
        {
            // Every broker serves version 0, and closes the connection after a SASL request in a version that it lacks.
            ApiVersionsResponse versions = await requests.AskAsync(new ApiVersionsRequest(), version: 0);
            if (versions.ErrorCode != ErrorCode.None)
            {
                return (CloseReason.Other($"it answers ApiVersions with {versions.ErrorCode}"), null);
            }

            if (versions.ApiKeys.Find(api => api.ApiKey == (short)ApiKey.SaslAuthenticate) is not { } served)
            {
                return (CloseReason.Other("it does not serve SaslAuthenticate, which Kafka has from 1.0 on"), null);
            }

            short version = Math.Min(served.MaxVersion, ApiCatalog.Get(ApiKey.SaslAuthenticate).LatestStableVersion);
            LoginResult result = await new ClientConversation(login, host, version, requests).RunAsync(cancellation);
            CloseReason? problem = result.Problem is null ? null : new CloseReason(result.Cause, result.Problem);
            return (problem, result.Lifetime > TimeSpan.Zero ? new Session(login, host, version, result.Lifetime) : null);
        }
        catch (IOException e)
        {
            return (CloseReason.Other(e.Message), null);
        }
    }

    private sealed class Session(OwnLogin login, string host, short version, TimeSpan lifetime) : IRenewableLogin
    {
        public TimeSpan Lifetime => lifetime;

        public Task<LoginResult> RenewAsync(ILoginChannel channel) =>
            new ClientConversation(login, host, version, channel).RunAsync(CancellationToken.None);
    }

    /// <summary>A channel that has no other user yet.</summary>
    private sealed class NewChannel(IByteChannel channel, string clientId) : ILoginChannel, IDisposable
    {
        private readonly FrameReader _reader = new(channel);
        private int _lastCorrelationId;

        public async Task<TResponse> AskAsync<TResponse>(IRequest<TResponse> request, short version)
            where TResponse : class, IWireMessage<TResponse>
        {
            _lastCorrelationId++;
            var header = new RequestHeader(request.RequestKey, version, _lastCorrelationId, clientId);
            bool isSent = await channel.SendAsync([RequestFrame.Encode(header, request)]);
            if (!isSent || await _reader.ReadAsync(MaxResponseBytes) is not { } frame)
            {
                throw new IOException(DescribeEnd());
            }

            try
            {
                // Copy the bytes, because the response outlives the frame.
                var answer = new WireReader(frame.Memory.ToArray());
                ResponseHeader.Read(ref answer, request.RequestKey, version);
                return TResponse.Read(ref answer, version);
            }
            catch (WireFormatException e)
            {
                throw new IOException($"its response to the login is malformed: {e.Message}", e);
            }
            finally
            {
                frame.Buffer.Release();
            }
        }

        public void Dispose() => _reader.ReleaseBuffer();

        private string DescribeEnd() => _reader.RefusedBytes is { } length
            ? ForeignResponse.Describe(length)
            : channel.Refusal?.Text ?? "it closed the connection during the login";
    }
}
