using Compat.Brokers.Requests;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Quotas;

/// <summary>Wraps the produce and fetch handlers in byte-rate quotas.</summary>
internal static class MeteredHandlers
{
    /// <summary>Counts produced bytes. The response is sent at once with the throttle time. The connection is muted even with acks=0.</summary>
    public static ApiHandler Metered(this ApiHandler<ProduceRequest, ProduceResponse> handler, ClientQuotas quotas) =>
        new MeteredHandler<ProduceRequest, ProduceResponse>(handler, (request, context) =>
        {
            quotas.Count(QuotaNames.Writing, context, context.Frame.Memory.Length);
            return handler.HandleAsync(request, context);
        });

    /// <summary>
    /// Counts fetched bytes; followers are exempt. Apache Kafka returns an empty response to a client over its quota, and reads
    /// the data again later. Here the client gets the data and is throttled afterwards.
    /// </summary>
    public static ApiHandler Metered(this ApiHandler<FetchRequest, FetchResponse> handler, ClientQuotas quotas) =>
        new MeteredHandler<FetchRequest, FetchResponse>(handler, (request, context) =>
        {
            context.IsFromNode = request.ReplicaId >= 0 || request.ReplicaState.ReplicaId >= 0;
            int most = quotas.MostBytes(QuotaNames.Reading, context);
            if (most == int.MaxValue || context.IsFromNode)
            {
                return handler.HandleAsync(request, context);
            }

            request.MaxBytes = Math.Min(request.MaxBytes, most);
            return CountAsync(
                handler.HandleAsync(request, context),
                quotas,
                context,
                response => response.Responses.Sum(topic => topic.Partitions.Sum(partition => (long)partition.Records.Size)));
        });

    /// <summary>Counts the bytes that members of share groups fetch.</summary>
    public static ApiHandler Metered(this ApiHandler<ShareFetchRequest, ShareFetchResponse> handler, ClientQuotas quotas) =>
        new MeteredHandler<ShareFetchRequest, ShareFetchResponse>(handler, (request, context) =>
        {
            int most = quotas.MostBytes(QuotaNames.Reading, context);
            if (most == int.MaxValue)
            {
                return handler.HandleAsync(request, context);
            }

            request.MaxBytes = Math.Min(request.MaxBytes, most);
            return CountAsync(
                handler.HandleAsync(request, context),
                quotas,
                context,
                response => response.Responses.Sum(topic => topic.Partitions.Sum(partition => (long)partition.Records.Size)));
        });

    private static async ValueTask<TResponse?> CountAsync<TResponse>(
        ValueTask<TResponse?> answer, ClientQuotas quotas, RequestContext context, Func<TResponse, long> bytesOf)
        where TResponse : class
    {
        TResponse? response = await answer;
        if (response is not null)
        {
            quotas.Count(QuotaNames.Reading, context, bytesOf(response));
        }

        return response;
    }

    private sealed class MeteredHandler<TRequest, TResponse>(ApiHandler<TRequest, TResponse> inner, Func<TRequest, RequestContext, ValueTask<TResponse?>> count)
        : FrontHandler<TRequest, TResponse>(inner)
        where TRequest : class, IWireMessage<TRequest>, IRequest
        where TResponse : class, IWireMessage<TResponse>, IResponse
    {
        public override ValueTask<TResponse?> HandleAsync(TRequest request, RequestContext context) => count(request, context);
    }
}
