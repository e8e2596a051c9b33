using Compat.Client.Peers;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Requests;

/// <summary>
/// Sends clients' requests to the active controller in envelopes (KIP-590), and retries while there is none. Like Kafka, it repeats a request whose
/// connection broke. It responds to a change once this broker's metadata has it, so that the client's next request sees the change.
/// </summary>
/// <param name="local">This node's controller.</param>
/// <param name="controller">The channel to the active controller.</param>
/// <param name="loader">This broker's metadata.</param>
/// <param name="timeout">The time limit of a request: a typical client's request.timeout.ms.</param>
/// <param name="time">For pauses and the timeout.</param>
internal sealed class Forwarder(QuorumController local, IControllerChannel controller, MetadataLoader loader, TimeSpan timeout, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    // A response does not include the change's metadata offset, so the broker asks the controller for its high watermark.
    private static readonly DescribeQuorumRequest HighWatermarkRequest = new()
    {
        Topics = [new() { TopicName = TopicName.ClusterMetadata, Partitions = [new() { PartitionIndex = 0 }] }],
    };

    // Long enough to create a few thousand partitions. A broker that is cut off from the metadata log responds after this time.
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The part of an API's version range that the active controller is known to serve.</summary>
    public Func<ApiKey, short, short, (short Min, short Max)?> ServedByController { get; init; } = static (_, min, max) => (min, max);

    /// <summary>
    /// Runs the request on the active controller. If that is this node, <paramref name="handler"/> runs it. The handler also returns
    /// NOT_CONTROLLER if no controller is found in time. If a controller loses leadership before it decides, the next one is asked.
    /// </summary>
    public async ValueTask<TResponse?> CarryOutAsync<TRequest, TResponse>(
        TRequest request, RequestContext context, ApiHandler<TRequest, TResponse> handler)
        where TRequest : class, IWireMessage<TRequest>, IRequest
        where TResponse : class, IWireMessage<TResponse>, IResponse
    {
        // The controller may refuse the versions that Kafka 4 removed. The next version only adds fields whose defaults keep the meaning.
        short version = Math.Max(context.ApiVersion, handler.FirstCurrentVersion);
        long start = time.GetTimestamp();
        EnvelopeRequest? envelope = null;
        while (time.GetElapsedTime(start) is var elapsed && elapsed < timeout)
        {
            TResponse? response;
            if (local.IsActive)
            {
                response = await handler.HandleAsync(request, context);
                if (response is null || !response.HasError(ErrorCode.NotController))
                {
                    return response;
                }
            }
            else
            {
                envelope ??= Envelope(request, version, context);
                using PeerResult<EnvelopeResponse> answer = await controller.SendAsync(
                    PeerRequest.Of(envelope, timeout - elapsed), context.ConnectionClosed);
                if (answer.IsAnswered && answer.Response is { ErrorCode: ErrorCode.None, ResponseData: { } data })
                {
                    if (!ApiCatalog.Get(TRequest.Key).OnlyDescribes)
                    {
                        await CatchUpAsync(context).WaitAsync(CatchUpTimeout, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    }

                    TResponse decoded = Decode<TResponse>(data, TRequest.Key, version);

                    // The controller computes the throttle time, but this broker has the client's connection.
                    context.Throttle(QuotaNames.TopicChanges, TimeSpan.FromMilliseconds(decoded.ThrottleTimeMs));
                    return decoded;
                }

                if (answer.IsAnswered && answer.Response.ErrorCode != ErrorCode.NotController)
                {
                    context.CloseConnection($"the controller cannot handle its {TRequest.Key} v{context.ApiVersion}: {answer.Response.ErrorCode}");
                    return null;
                }
            }

            await Task.Delay(Pause, time, context.ConnectionClosed);
        }

        return await handler.HandleAsync(request, context);
    }

    /// <summary>Waits until this broker has applied all metadata that is committed now.</summary>
    private async Task CatchUpAsync(RequestContext context)
    {
        const short version = 0;
        using PeerResult<EnvelopeResponse> answer = await controller.SendAsync(
            PeerRequest.Of(Envelope(HighWatermarkRequest, version, context), timeout), context.ConnectionClosed);
        if (answer.IsAnswered && answer.Response is { ErrorCode: ErrorCode.None, ResponseData: { } data }
            && Decode<DescribeQuorumResponse>(data, ApiKey.DescribeQuorum, version) is { Topics: [{ Partitions: [{ } log] }] })
        {
            await loader.WaitUntilAppliedAsync(log.HighWatermark - 1, context.ConnectionClosed);
        }
    }

    private static EnvelopeRequest Envelope<TRequest>(TRequest request, short version, RequestContext context)
        where TRequest : class, IWireMessage<TRequest>, IRequest => new()
        {
            RequestData = RequestFrame.Encode(new RequestHeader(TRequest.Key, version, context.CorrelationId, context.ClientId), request).AsMemory(sizeof(int)),
            RequestPrincipal = ForwardedPrincipal.Write(context.Connection.Principal, context.Connection.IsTokenAuthenticated),
            ClientHostAddress = context.Connection.RemoteEndPoint.Address.GetAddressBytes(),
        };

    private static TResponse Decode<TResponse>(ReadOnlyMemory<byte> data, ApiKey key, short version)
        where TResponse : class, IWireMessage<TResponse>
    {
        // Copied, because the controller's frame returns to its pool before the client's response is encoded.
        var reader = WireReader.ForClusterData(data.ToArray());
        ResponseHeader.Read(ref reader, key, version);
        return TResponse.Read(ref reader, version);
    }
}
