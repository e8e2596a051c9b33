using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Peers;

/// <summary>Sends the private APIs, over one connection to each broker. A broker that has not announced them never gets them.</summary>
internal sealed class PeerClient(PeerDirectory directory) : IAsyncDisposable
{
    public PeerDirectory Directory => directory;

    /// <summary>The connections, for Kafka's own APIs.</summary>
    public BrokerChannels Channels { get; } = directory.OpenChannels();

    public Task<PeerResult<ForwardHttpResponse>> ForwardAsync(
        int brokerId, ForwardHttpRequest request, TimeSpan timeout, CancellationToken cancellation) =>
        SendAsync(brokerId, request, timeout, cancellation);

    public Task<PeerResult<ForwardKafkaResponse>> ForwardAsync(
        int brokerId, ForwardKafkaRequest request, TimeSpan timeout, CancellationToken cancellation) =>
        SendAsync(brokerId, request, timeout, cancellation);

    /// <summary>Kafka has no request that lists connections, so a foreign broker has none.</summary>
    public async Task<PeerResult<DescribeClientsResponse>> DescribeClientsAsync(
        int brokerId, TimeSpan timeout, CancellationToken cancellation)
    {
        PeerResult<DescribeClientsResponse> answer = await SendAsync(brokerId, new DescribeClientsRequest(), timeout, cancellation);
        return answer.Failure == PeerFailure.UnsupportedVersion ? PeerResult<DescribeClientsResponse>.Of(new(), version: 0) : answer;
    }

    public Task<PeerResult<ReportGroupsResponse>> ReportGroupsAsync(
        int brokerId, List<string> ids, TimeSpan timeout, CancellationToken cancellation) =>
        SendAsync(brokerId, new ReportGroupsRequest { Ids = ids }, timeout, cancellation);

    public Task<PeerResult<CountBacklogsResponse>> CountBacklogsAsync(
        int brokerId, List<CountBacklogsRequest.BacklogPosition> positions, TimeSpan timeout) =>
        SendAsync(brokerId, new CountBacklogsRequest { Positions = positions }, timeout, CancellationToken.None);

    public Task<PeerResult<ConfirmShareStateResponse>> ConfirmShareStateAsync(int brokerId, ConfirmShareStateRequest request, TimeSpan timeout) =>
        SendAsync(brokerId, request, timeout, CancellationToken.None);

    public Task<PeerResult<ReportCompactionResponse>> ReportCompactionAsync(int brokerId, ReportCompactionRequest request, TimeSpan timeout) =>
        SendAsync(brokerId, request, timeout, CancellationToken.None);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => Channels.DisposeAsync();

    private async Task<PeerResult<TResponse>> SendAsync<TResponse>(
        int brokerId, IRequest<TResponse> request, TimeSpan timeout, CancellationToken cancellation)
        where TResponse : class, IWireMessage<TResponse>
    {
        PeerSupport peer = await directory.FindSupportAsync(brokerId, timeout).WaitAsync(cancellation);
        switch (peer.Kind)
        {
            case PeerKind.Current:
                directory.Sign((IPeerRequest)request, brokerId);
                return await Channels.SendAsync(brokerId, PeerRequest.Of(request, timeout), cancellation);
            case PeerKind.Unknown:
                return PeerResult<TResponse>.Failed(PeerFailure.Unreachable, peer.Reason!);
            default:
                return PeerResult<TResponse>.Failed(PeerFailure.UnsupportedVersion, "it serves only Apache Kafka's requests");
        }
    }
}
