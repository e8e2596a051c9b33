using System.Net;
using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Client.Peers;
using Compat.Platform;
using Compat.Replication.Partitions;
using Compat.Schemas.Registry;
using Compat.Schemas.Storage;
using Compat.Web.Registry.Api;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using static Compat.Wire.Messages.DescribeClusterRequest;
using static Compat.Wire.Messages.DescribeClusterResponse;

namespace Compat.Web.Registry.Hosting;

/// <summary>
/// Has the leader of <c>_schemas</c> answer each request. Reads go there too, so every broker finds a new id at once. During a change of leader,
/// requests wait and are repeated.
/// </summary>
internal sealed partial class LeaderRouter
{
    /// <summary>Longer than the default broker.session.timeout.ms, after which a hanging leader is replaced.</summary>
    private const int PatienceSeconds = 12;

    private const int ForwardTimeoutSeconds = 3 * PartitionSchemaLog.CommitTimeoutSeconds;
    private const int LeaderCheckMs = 250;

    private readonly RegistryHost _host;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly BrokerSchemaTopic _topic;
    private readonly LogStore _store;
    private readonly RegistryApi _api;

    public LeaderRouter(RegistryHost host, ILogger logger)
    {
        _host = host;
        _logger = logger;
        _time = host.Options.Time;
        _topic = new BrokerSchemaTopic(host, logger);
        _store = new LogStore(_topic, _time);
        var options = new RegistryOptions { DefaultCompatibility = host.Options.Config.Registry.DefaultCompatibility, MaxRecordBytes = SchemasTopic.MaxRecordBytes };
        _api = new RegistryApi(_store, options, host.ClusterId);
    }

    /// <summary>Whether this broker has the only replica. No request is then forwarded or repeated, so none needs a copy in memory.</summary>
    public bool HasOnlyReplica => _host.FindPartition() is { Registration.Replicas.Length: 1, IsSureToLead: true };

    private int NodeId => _host.Options.Config.Node.NodeId;

    /// <summary>Whether no other broker can have created the topic.</summary>
    private bool IsAlone => !_host.Options.Config.Quorum.HasOthers && _host.Image.Cluster.Brokers.Count == 1;

    /// <summary>The leader's response.</summary>
    /// <exception cref="RegistryException">No leader has answered in time.</exception>
    public async Task<RegistryResponse> AnswerAsync(RegistryRequest request, CancellationToken cancellation)
    {
        long start = _time.GetTimestamp();
        for (int failures = 1; ; failures++)
        {
            if (_topic.Leader is null && !IsAlone)
            {
                // This broker's metadata may lag, so it must not answer from an empty state. The controller knows whether the topic exists.
                await _host.CreateTopicAsync(cancellation);
            }

            RegistryResponse response = _topic.Leader is int leader and >= 0 && leader != NodeId
                ? await ForwardAsync(leader, request)
                : await AnswerHereAsync(request, cancellation);
            if (response.Problem is not { } problem)
            {
                return response;
            }

            // All other requests are idempotent. A second DELETE of "latest" would remove another version.
            if ((response.MayHaveRun && request.Method == "DELETE") || _time.GetElapsedTime(start).TotalSeconds >= PatienceSeconds)
            {
                throw response.MayHaveRun ? StoreErrors.ForwardingFailed($"{problem} The request may have taken effect.") : StoreErrors.NoLeader(problem);
            }

            await Task.Delay(Backoff.FromMilliseconds(5, LeaderCheckMs).After(failures), _time, cancellation);
        }
    }

    /// <summary>Runs the API on this broker. The response has a problem instead if this broker is not sure that it leads.</summary>
    public async Task<RegistryResponse> AnswerHereAsync(RegistryRequest request, CancellationToken cancellation)
    {
        Partition? partition = _host.FindPartition();
        int? epoch = partition?.LeaderEpoch;
        if (!(partition?.IsSureToLead ?? (_topic.Leader is null && IsAlone)))
        {
            return new RegistryResponse { Problem = "The topic _schemas has no available leader. Check that its brokers and a majority of the controllers are running." };
        }

        var output = new ResponseBuffer(static () =>
            new RegistryException(422, 42209, $"The response is too large: it exceeds the limit of {ResponseBuffer.MaxBytes} bytes. Request it in pages, with offset and limit."));
        HttpContext context = HttpMessages.ToContext(request, output);
        context.RequestAborted = cancellation;
        try
        {
            await RunAsync(context, new Principal("User", request.User), new IPAddress(request.ClientAddress.Span));
        }
        catch (Exception e) when (!cancellation.IsCancellationRequested)
        {
            // An exception would close the connection that all forwarded requests of a broker share.
            output.SetLength(0);
            await RegistryApi.SendErrorAsync(context, ToError(e));
        }

        await context.Response.CompleteAsync();
        return context.Response.StatusCode == StoreErrors.Status && partition is not null && (partition != _host.FindPartition() || partition.LeaderEpoch != epoch)
            ? new RegistryResponse { Problem = "The leader of the topic _schemas changed.", MayHaveRun = true }
            : HttpMessages.ToMessage(context.Response, output);
    }

    /// <summary>Runs the API on this broker, with a user's rights.</summary>
    public Task RunAsync(HttpContext context, Principal principal, IPAddress client) =>
        _api.HandleAsync(context, _host.HasAuthorizer ? new AclAccess(_host, principal, client) : null);

    /// <summary>The error that a client gets for an exception. An unexpected one is logged.</summary>
    public RegistryException ToError(Exception failure)
    {
        if (failure is RegistryException expected)
        {
            return expected;
        }

        LogFailed(_logger, failure);
        return new RegistryException(500, 500, "Internal error. The broker's log has the details.");
    }

    private async Task<RegistryResponse> ForwardAsync(int leader, RegistryRequest request)
    {
        _store.Unload();
        Task<PeerResult<DescribeClusterResponse>> sending = _host.ForwardAsync(leader, request, TimeSpan.FromSeconds(ForwardTimeoutSeconds));
        long start = _time.GetTimestamp();
        while (!sending.IsCompleted)
        {
            // A leader that hangs keeps its connection open.
            if (_topic.Leader != leader || _time.GetElapsedTime(start).TotalSeconds >= PatienceSeconds)
            {
                return new RegistryResponse { Problem = $"Broker {leader}, which led the topic _schemas, did not answer.", MayHaveRun = true };
            }

            await ((Task)sending).WaitAsync(TimeSpan.FromMilliseconds(LeaderCheckMs), _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        using PeerResult<DescribeClusterResponse> answer = await sending;
        if (answer.IsAnswered && answer.Response.RegistryResponses is [var response])
        {
            // The frame is reused.
            response.Body = response.Body.ToArray();
            return response;
        }

        string reason = !answer.IsAnswered ? answer.Reason!
            : answer.Response.ErrorCode == ErrorCode.None ? "it has no schema registry"
            : answer.Response.ErrorCode.KafkaName();
        return new RegistryResponse
        {
            Problem = $"Forwarding to broker {leader}, which leads the topic _schemas, failed: {reason}.",
            MayHaveRun = answer.Failure is not (PeerFailure.None or PeerFailure.Unreachable),
        };
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Answering a request to the schema registry failed")]
    private static partial void LogFailed(ILogger logger, Exception exception);
}
