using Compat.Wire;

namespace Compat.Brokers.Tests.Monitoring;

/// <summary>One request in a fixed version over a stream, without the negotiation of a real client.</summary>
internal static class KafkaExchange
{
    /// <summary>The largest answer that is read.</summary>
    private const int MaxResponseBytes = 1024 * 1024;

    /// <summary>Sends a request and reads its answer.</summary>
    /// <exception cref="IOException">The connection ended.</exception>
    /// <exception cref="WireFormatException">The answer is none.</exception>
    public static async Task<TResponse> AskAsync<TRequest, TResponse>(Stream stream, TRequest request, short version, CancellationToken cancellation)
        where TRequest : IWireMessage<TRequest>, IRequest
        where TResponse : IWireMessage<TResponse>
    {
        var connection = new StreamConnection(stream, cancellation) { MaxResponseBytes = MaxResponseBytes };
        await connection.SendRequestAsync(new RequestHeader(TRequest.Key, version, version, "health"), request);
        return (await connection.ReadAsync<TResponse>(TRequest.Key, version)).Response;
    }
}
