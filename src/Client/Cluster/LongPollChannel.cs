using Compat.Client.Peers;
using Compat.Wire;

namespace Compat.Client.Cluster;

/// <summary>
/// Separate connections for requests that a broker holds, such as JoinGroup and ShareFetch. A broker answers a connection's requests in order, so they
/// would delay the client's other requests.
/// </summary>
public sealed class LongPollChannel(KafkaClient client) : IAsyncDisposable
{
    private readonly BrokerChannels _channels = client.OpenChannels();

    /// <summary>Sends a request once. The caller disposes of the result.</summary>
    /// <exception cref="KafkaException">The request failed, or the role has moved. The next call looks the destination up again.</exception>
    public async Task<PeerResult<TResponse>> SendAsync<TResponse>(Destination to, PeerRequest<TResponse> request, CancellationToken cancellation = default)
        where TResponse : class, IWireMessage<TResponse>, IResponse
    {
        try
        {
            PeerResult<TResponse> answer = await client.ExchangeAsync(_channels, await client.LocateOnceAsync(to, cancellation), request, cancellation);
            KafkaException.ThrowIfError(to is Destination.Broker ? ErrorCode.None : to.RoutingErrorOf(answer.Response), to.ToString());
            return answer;
        }
        catch (KafkaException e) when (e.Error.IsRetriable())
        {
            client.Metadata.Invalidate(to);
            client.NoteRetry(e);
            throw;
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _channels.DisposeAsync();
}
