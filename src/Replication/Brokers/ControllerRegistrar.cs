using System.Collections.Immutable;
using Compat.Client.Peers;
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

    private readonly RequestLoop _loop = new(time);
    private volatile bool _isNeeded;

    /// <summary>Starts the registration loop.</summary>
    public void Start() =>
        _loop.Start(async stopping => _isNeeded && !await RegisterAsync(stopping).ConfigureAwait(false) ? RetryPause : Timeout.InfiniteTimeSpan);

    /// <inheritdoc/>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        _isNeeded = image.Features.MetadataVersion is { HasControllerRegistration: true }
            && image.Cluster.Controllers.GetValueOrDefault(nodeId)?.IncarnationId != incarnationId;
        if (_isNeeded)
        {
            _loop.Wake();
        }
    }

    /// <summary>Sends no further requests.</summary>
    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    private async Task<bool> RegisterAsync(CancellationToken stopping)
    {
        using PeerResult<ControllerRegistrationResponse> answer = await controller.SendAsync(
            PeerRequest.Of(Registration(), RequestTimeout), stopping).ConfigureAwait(false);
        if (answer.IsAnswered && answer.Response.ErrorCode is not (ErrorCode.None or ErrorCode.NotController))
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
}
