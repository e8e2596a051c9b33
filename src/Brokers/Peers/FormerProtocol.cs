using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Wire.Messages.DescribeClusterRequest;

namespace Compat.Brokers.Peers;

/// <summary>
/// For rolling upgrades: calls a broker of the release that has tags of DescribeCluster and ListGroups in place of the private APIs.
/// <see cref="FormerRequests"/> is the other direction.
/// </summary>
internal sealed class FormerProtocol(BrokerChannels channels, int brokerId, TimeSpan timeout, CancellationToken cancellation)
{
    public const string ConsolePrefix = "console ";
    public const string KafkaMethod = ConsolePrefix + "KAFKA";

    /// <summary>That release refuses an empty request, and Apache Kafka ignores the tag.</summary>
    public async Task<PeerSupport> DetectAsync()
    {
        using PeerResult<DescribeClusterResponse> answer = await SendAsync(new() { RegistryRequests = [new()] }, response => response);
        if (!answer.IsAnswered)
        {
            return new PeerSupport(PeerKind.Unknown, answer.Reason);
        }

        return answer.Response.ErrorCode switch
        {
            ErrorCode.None => new PeerSupport(PeerKind.Foreign),
            ErrorCode.InvalidRequest => new PeerSupport(PeerKind.Former),
            var error => new PeerSupport(PeerKind.Unknown, error.KafkaName()),
        };
    }

    public Task<PeerResult<ForwardHttpResponse>> ForwardAsync(ForwardHttpRequest request)
    {
        var field = new RegistryRequest
        {
            Method = request.Service == HttpServices.Console ? ConsolePrefix + request.Method : request.Method,
            Target = request.Target,
            Headers = request.Headers,
            Body = request.Body,
            User = request.User,
            ClientAddress = request.ClientAddress,
        };
        return SendAsync<ForwardHttpResponse>(new() { RegistryRequests = [field] }, response => response.RegistryResponses is [var http]
            ? new() { Status = http.Status, Headers = http.Headers, Body = http.Body, Problem = http.Problem, MayHaveRun = http.MayHaveRun }
            : new() { ErrorCode = FailureOf(response) });
    }

    public Task<PeerResult<ForwardKafkaResponse>> ForwardAsync(ForwardKafkaRequest request)
    {
        RegistryRequest field =
            new() { Method = KafkaMethod, Body = request.Frame, User = request.User, ClientAddress = request.ClientAddress };
        return SendAsync(new() { RegistryRequests = [field] }, response => response.RegistryResponses is [{ Problem: null } inner]
            ? new ForwardKafkaResponse { Frame = inner.Body }
            : new ForwardKafkaResponse { ErrorCode = FailureOf(response) });
    }

    public Task<PeerResult<DescribeClientsResponse>> DescribeClientsAsync() =>
        SendAsync(new() { IncludeClients = true }, response => new DescribeClientsResponse
        {
            ErrorCode = response.ErrorCode,
            Clients = response.Clients.ConvertAll(client => new DescribeClientsResponse.ConnectedClient
            {
                ClientId = client.ClientId,
                SoftwareName = client.SoftwareName,
                SoftwareVersion = client.SoftwareVersion,
                Host = client.Host,
                Port = client.Port,
                Principal = client.Principal,
            }),
        });

    /// <summary>It needs only ClusterAction. Kafka's requests would need Describe on every group and topic.</summary>
    public Task<PeerResult<ReportGroupsResponse>> ReportGroupsAsync(List<string> ids) =>
        ExchangeAsync(new ListGroupsRequest { WantsReports = true, ReportIds = ids }, response => new ReportGroupsResponse
        {
            ErrorCode = response.ErrorCode,
            Reports = response.Reports.ConvertAll(FormerReports.ToCurrent),
        });

    private static ErrorCode FailureOf(DescribeClusterResponse response) =>
        response.ErrorCode == ErrorCode.None ? ErrorCode.BrokerNotAvailable : response.ErrorCode;

    private Task<PeerResult<T>> SendAsync<T>(DescribeClusterRequest request, Func<DescribeClusterResponse, T> convert)
        where T : class, IWireMessage<T> => ExchangeAsync(request, convert);

    private async Task<PeerResult<T>> ExchangeAsync<TFormer, T>(IRequest<TFormer> request, Func<TFormer, T> convert)
        where TFormer : class, IWireMessage<TFormer>
        where T : class, IWireMessage<T>
    {
        PeerResult<TFormer> answer = await channels.SendAsync(brokerId, PeerRequest.Of(request, timeout), cancellation);
        return answer.IsAnswered
            ? PeerResult<T>.Of(convert(answer.Response), version: 0, frame: answer)
            : PeerResult<T>.Failed(answer.Failure, answer.Reason!, answer.Cause);
    }
}
