using System.Buffers.Binary;
using System.Collections.Frozen;
using Compat.Brokers.Requests;
using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Peers;

/// <summary>
/// Sends the console's Kafka requests to a foreign broker, which cannot be told the user. They travel with this broker's credentials, so
/// the handlers must be wrapped in the ACL checks.
/// </summary>
internal sealed class UserRelay(BrokerChannels channels, int brokerId, TimeSpan timeout) : IAsyncDisposable
{
    /// <summary>The APIs that the console sends to leaders and coordinators. It sends all others to its own broker.</summary>
    private static readonly FrozenDictionary<ApiKey, RelayedApi> Apis = new RelayedApi[]
    {
        new(ApiKey.ApiVersions, relay => ApiVersionsRequest.UpToV5.Serve(relay.ReadVersionsAsync)),
        Relayed(ProduceRequest.UpToV13),
        Relayed(FetchRequest.UpToV18),
        Relayed(ListOffsetsRequest.UpToV11),
        Relayed(DeleteRecordsRequest.UpToV2),
        Relayed(DescribeProducersRequest.UpToV0),
        Relayed(OffsetCommitRequest.UpToV10),
        Relayed(LeaveGroupRequest.UpToV5),
        Relayed(StreamsGroupHeartbeatRequest.UpToV1),
        Relayed(StreamsGroupDescribeRequest.UpToV1),
        Relayed(DeleteGroupsRequest.UpToV3),
        Relayed(AlterShareGroupOffsetsRequest.UpToV0),
        Relayed(InitProducerIdRequest.UpToV5),
        Relayed(AddPartitionsToTxnRequest.UpToV5),
        Relayed(EndTxnRequest.UpToV5),
        Relayed(DescribeTransactionsRequest.UpToV0),
        Relayed(ListTransactionsRequest.UpToV2),
    }.ToFrozenDictionary(api => api.Key);

    /// <summary>Whether the bytes are exactly one request, of an API that the console sends to other brokers.</summary>
    public static bool IsConsoleRequest(ReadOnlySpan<byte> frame)
    {
        if (frame.Length < sizeof(int) + sizeof(short) || BinaryPrimitives.ReadInt32BigEndian(frame) != frame.Length - sizeof(int))
        {
            return false;
        }

        return Apis.ContainsKey((ApiKey)BinaryPrimitives.ReadInt16BigEndian(frame[sizeof(int)..]));
    }

    public IEnumerable<ApiHandler> CreateHandlers() => Apis.Values.Select(api => api.CreateHandler(this));

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => channels.DisposeAsync();

    private static RelayedApi Relayed<TRequest, TResponse>(ServedVersions<TRequest, TResponse> versions)
        where TRequest : class, IWireMessage<TRequest>, IRequest, IRequest<TResponse>
        where TResponse : class, IWireMessage<TResponse>, IResponse =>
        new(TRequest.Key, relay => versions.Serve((request, context) => relay.SendAsync(request, context.ApiVersion, context)));

    /// <summary>The client gets the foreign broker's versions, so no request needs a conversion.</summary>
    private ValueTask<ApiVersionsResponse> ReadVersionsAsync(ApiVersionsRequest request, RequestContext context) =>
        SendAsync(request, version: 0, context);

    private async ValueTask<TResponse> SendAsync<TResponse>(IRequest<TResponse> request, short version, RequestContext context)
        where TResponse : class, IWireMessage<TResponse>
    {
        // The response keeps its frame, which the garbage collector frees.
        var relayed = new PeerRequest<TResponse>(request.RequestKey, version, version, _ => request, timeout);
        PeerResult<TResponse> answer = await channels.SendAsync(brokerId, relayed);
        if (answer.IsAnswered)
        {
            return answer.Response;
        }

        context.CloseConnection($"broker {brokerId} did not answer the console: {answer.Reason}");
        return request.ErrorResponse(context.ApiVersion, ErrorCode.NetworkException, answer.Reason);
    }

    private sealed record RelayedApi(ApiKey Key, Func<UserRelay, ApiHandler> CreateHandler);
}
