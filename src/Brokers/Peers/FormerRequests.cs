using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Wire.Messages.DescribeClusterRequest;
using static Compat.Wire.Messages.DescribeClusterResponse;

namespace Compat.Brokers.Peers;

/// <summary>For rolling upgrades: answers the tags of <see cref="FormerProtocol"/>, only while a broker of that release runs.</summary>
internal sealed class FormerRequests(PeerDirectory peers, PeerServices services, Func<ConnectionInfo, bool> hasClusterAction)
{
    /// <summary>Takes the tagged requests away from the handlers of DescribeCluster and ListGroups.</summary>
    public ApiHandler Wrap(ApiHandler handler) => handler switch
    {
        ApiHandler<DescribeClusterRequest, DescribeClusterResponse> standard => DescribeClusterRequest.UpToV2.Serve(
            async (request, context) => request.IncludeClients || request.RegistryRequests.Count > 0
                ? await AnswerAsync(request, context)
                : (await standard.HandleAsync(request, context))!,
            isUnordered: true),
        ApiHandler<ListGroupsRequest, ListGroupsResponse> standard => ListGroupsRequest.UpToV5.Serve(
            async (request, context) => request.WantsReports
                ? await AnswerAsync(request, context)
                : (await standard.HandleAsync(request, context))!),
        _ => handler,
    };

    private async Task<bool> IsAllowedAsync(RequestContext context) =>
        hasClusterAction(context.Connection) && await peers.NamesFormerBrokerAsync(context);

    private async Task<DescribeClusterResponse> AnswerAsync(DescribeClusterRequest request, RequestContext context)
    {
        if (!await IsAllowedAsync(context))
        {
            return new DescribeClusterResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed };
        }

        return request.RegistryRequests switch
        {
            [] => new DescribeClusterResponse { Clients = services.DescribeClients().Clients.ConvertAll(Convert) },
            [{ Method: FormerProtocol.KafkaMethod } kafka] => await RunKafkaAsync(kafka, context),
            [var http] => await RunHttpAsync(http, context),
            _ => new DescribeClusterResponse { ErrorCode = ErrorCode.InvalidRequest },
        };
    }

    private async Task<ListGroupsResponse> AnswerAsync(ListGroupsRequest request, RequestContext context)
    {
        if (!await IsAllowedAsync(context))
        {
            return new ListGroupsResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed };
        }

        ReportGroupsResponse response = await services.ReportGroups(request.ReportIds);
        return new ListGroupsResponse { ErrorCode = response.ErrorCode, Reports = response.Reports.ConvertAll(FormerReports.ToFormer) };
    }

    private async Task<DescribeClusterResponse> RunKafkaAsync(RegistryRequest field, RequestContext context)
    {
        var request = new ForwardKafkaRequest { Frame = field.Body, User = field.User, ClientAddress = field.ClientAddress };
        ForwardKafkaResponse response = await services.RunKafka(request, context);
        return Respond(response.ErrorCode, new RegistryResponse { Body = response.Frame });
    }

    private async Task<DescribeClusterResponse> RunHttpAsync(RegistryRequest field, RequestContext context)
    {
        bool isForConsole = field.Method.StartsWith(FormerProtocol.ConsolePrefix, StringComparison.Ordinal);
        var request = new ForwardHttpRequest
        {
            Service = isForConsole ? HttpServices.Console : HttpServices.Registry,
            Method = isForConsole ? field.Method[FormerProtocol.ConsolePrefix.Length..] : field.Method,
            Target = field.Target,
            Headers = field.Headers,
            Body = field.Body,
            User = field.User,
            ClientAddress = field.ClientAddress,
        };
        ForwardHttpResponse http = await services.RunHttpAsync(request, context);
        return Respond(
            http.ErrorCode,
            new() { Status = http.Status, Headers = http.Headers, Body = http.Body, Problem = http.Problem, MayHaveRun = http.MayHaveRun });
    }

    private static DescribeClusterResponse Respond(ErrorCode error, RegistryResponse field) =>
        error == ErrorCode.None ? new() { RegistryResponses = [field] } : new() { ErrorCode = error };

    private static ConnectedClient Convert(DescribeClientsResponse.ConnectedClient client) => new()
    {
        ClientId = client.ClientId,
        SoftwareName = client.SoftwareName,
        SoftwareVersion = client.SoftwareVersion,
        Host = client.Host,
        Port = client.Port,
        Principal = client.Principal,
    };
}
