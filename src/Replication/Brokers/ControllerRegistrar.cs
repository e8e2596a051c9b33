using System.Collections.Immutable;
using Compat.Client.Peers;
using Compat.Platform;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Brokers;

/// <summary>
/// Keeps a controller registered (KIP-919). Whenever the image lacks this process's registration, it sends one to the active controller, which may be local.
/// </summary>
/// <param name="nodeId">node.id.</param>
/// <param name="incarnationId">A random id of the process.</param>
/// <param name="endpoints">The controller's listeners.</param>
/// <param name="controller">The channel to the active controller.</param>
/// <param name="time">For pauses.</param>
/// <param name="logger">Logs refusals.</param>
public sealed partial class ControllerRegistrar(
    int nodeId,
    Uuid incarnationId,
    ImmutableArray<BrokerEndpoint> endpoints,
    IControllerChannel controller,
    TimeProvider time,
    ILogger<ControllerRegistrar> logger) : IMetadataPublisher, IAsyncDisposable
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ConflictPause = TimeSpan.FromSeconds(10);

    private readonly RequestLoop _loop = new(time);
    private readonly RepeatedFailure _failure = new(time);
    private volatile bool _isNeeded;
    private bool _wasRegistered;
    private bool _mustPause;

    /// <summary>Starts the registration loop.</summary>
    public void Start() => _loop.Start("controller registration", StepAsync);

    /// <inheritdoc/>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        if (image.Features.MetadataVersion is not { HasControllerRegistration: true })
        {
            return;
        }

        Uuid? registered = image.Cluster.Controllers.GetValueOrDefault(nodeId)?.IncarnationId;
        if (registered == incarnationId)
        {
            _wasRegistered = true;
            _isNeeded = false;
            return;
        }

        bool isReplaced = _wasRegistered && registered is not null;
        if (isReplaced && _isNeeded)
        {
            return;
        }

        if (isReplaced && _failure.ShouldLog("replaced"))
        {
            LogReplaced(nodeId);
        }

        // Without a pause, two processes with one id would flood the metadata log by replacing each other's registration.
        Volatile.Write(ref _mustPause, isReplaced);
        _isNeeded = true;
        _loop.Wake();
    }

    /// <summary>Sends no further requests.</summary>
    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    private async Task<TimeSpan> StepAsync(CancellationToken stopping)
    {
        if (!_isNeeded)
        {
            return Timeout.InfiniteTimeSpan;
        }
        if (Interlocked.Exchange(ref _mustPause, false))
        {
            await Task.Delay(ConflictPause, time, stopping).ConfigureAwait(false);
        }
        return await RegisterAsync(stopping).ConfigureAwait(false) ? Timeout.InfiniteTimeSpan : RetryPause;
    }

    private async Task<bool> RegisterAsync(CancellationToken stopping)
    {
        using PeerResult<ControllerRegistrationResponse> answer = await controller.SendAsync(
            PeerRequest.Of(Registration(), RequestTimeout), stopping).ConfigureAwait(false);
        if (answer.IsAnswered && answer.Response.ErrorCode is not (ErrorCode.None or ErrorCode.NotController)
            && _failure.ShouldLog($"{answer.Response.ErrorCode}"))
        {
            LogRefused(nodeId, answer.Response.ErrorCode, answer.Response.ErrorMessage);
        }
        return answer.IsAnswered && answer.Response.ErrorCode == ErrorCode.None;
    }

    private ControllerRegistrationRequest Registration() => new()
    {
        ControllerId = nodeId,
        IncarnationId = incarnationId,
        Listeners = [.. endpoints.Select(endpoint => new ControllerRegistrationRequest.Listener
        {
            Name = endpoint.ListenerName,
            Host = endpoint.Host,
            Port = (ushort)endpoint.Port,
            SecurityProtocol = endpoint.SecurityProtocol,
        })],
        Features = [.. FeatureCatalog.Supported.Select(feature => new ControllerRegistrationRequest.Feature
        {
            Name = feature.Key,
            MinSupportedVersion = feature.Value.Min,
            MaxSupportedVersion = feature.Value.Max,
        })],
    };

    [LoggerMessage(Level = LogLevel.Warning, Message = "Controller {NodeId} could not register: {Error} {Reason}")]
    private partial void LogRefused(int nodeId, ErrorCode error, string? reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Another controller registered with node.id={NodeId}; give each node its own id")]
    private partial void LogReplaced(int nodeId);
}
