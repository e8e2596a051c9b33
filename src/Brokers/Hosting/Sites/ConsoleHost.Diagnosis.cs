using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Wire.Messages.CountBacklogsRequest;
using static Compat.Wire.Messages.CountBacklogsResponse;

namespace Compat.Brokers.Hosting;

/// <summary>This part answers <c>compat look</c> on its Kafka connection, so that every kind of login works.</summary>
public sealed partial class ConsoleHost
{
    private const int MaxDiagnosedOffsets = 5000;

    internal async Task<DiagnoseResponse> DiagnoseAsync(DiagnoseRequest request, RequestContext context)
    {
        if (request.Offsets.Count > MaxDiagnosedOffsets)
        {
            return new DiagnoseResponse { ErrorCode = ErrorCode.InvalidRequest };
        }

        // The console must not start on the thread that receives other clients' requests.
        await Task.Yield();
        ConnectionInfo caller = context.Connection;
        List<BacklogPosition> positions = request.Offsets.ConvertAll(
            each => new BacklogPosition { Topic = each.Topic, Partition = each.Partition, Offset = each.Offset });
        Dictionary<BacklogPosition, Backlog> backlogs = await View.CountBacklogsAsync(positions.Where(MayDescribe));
        var response = new DiagnoseResponse { Lags = positions.ConvertAll(each => backlogs.GetValueOrDefault(each)?.Records ?? -1) };
        if (!request.WantsOverview || !IsOn)
        {
            return response;
        }

        var get = new ForwardHttpRequest
        {
            Method = "GET",
            Target = "/api/v1/overview?limit=20",
            User = caller.Principal.Name,
            ClientAddress = caller.RemoteEndPoint.Address.GetAddressBytes(),
        };
        ForwardHttpResponse overview = await AnswerPeerAsync(get, context.ConnectionClosed);
        if (overview is { Problem: null, Status: 200 })
        {
            response.Overview = overview.Body;
        }
        else if (IsAvailable())
        {
            response.Failure = overview.Problem ?? $"The console answered with status {overview.Status}.";
        }

        return response;

        // A test process without ASP.NET Core has no console.
        bool IsAvailable() => OpenServer() is not null;

        bool MayDescribe(BacklogPosition position) =>
            Allows(caller.Principal, caller.RemoteEndPoint.Address, AclOperation.Describe, AclResourceType.Topic, position.Topic);
    }
}
