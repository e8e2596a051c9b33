using Compat.Brokers.Requests;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Peers;

/// <summary>The services that ForwardHttp can name.</summary>
internal static class HttpServices
{
    public const string Registry = "registry";
    public const string Console = "console";
}

/// <summary>What this broker does for the others. Callers must have verified the sender.</summary>
internal sealed record PeerServices(
    Func<ForwardHttpRequest, CancellationToken, Task<ForwardHttpResponse>> Registry,
    Func<ForwardHttpRequest, CancellationToken, Task<ForwardHttpResponse>> Console,
    Func<ForwardKafkaRequest, RequestContext, Task<ForwardKafkaResponse>> RunKafka,
    Func<DescribeClientsResponse> DescribeClients,
    Func<List<string>, Task<ReportGroupsResponse>> ReportGroups,
    Func<List<CountBacklogsRequest.BacklogPosition>, Task<List<CountBacklogsResponse.Backlog>>> CountBacklogs,
    Func<ConfirmShareStateRequest, Task<ErrorCode>> ConfirmShareState,
    Func<ReportCompactionRequest, Task<ReportCompactionResponse>> ReportCompaction)
{
    public async Task<ForwardHttpResponse> RunHttpAsync(ForwardHttpRequest request, RequestContext context)
    {
        if (request.ClientAddress.Length is not (4 or 16))
        {
            return new ForwardHttpResponse { ErrorCode = ErrorCode.InvalidRequest };
        }

        // A replay or a large schema must not occupy the thread that receives other clients' requests.
        await Task.Yield();
        return request.Service switch
        {
            HttpServices.Registry => await Registry(request, context.ConnectionClosed),
            HttpServices.Console => await Console(request, context.ConnectionClosed),
            _ => new ForwardHttpResponse { ErrorCode = ErrorCode.InvalidRequest },
        };
    }
}
