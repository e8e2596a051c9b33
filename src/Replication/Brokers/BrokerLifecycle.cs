using Compat.Client.Peers;
using Compat.Platform;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Brokers;

/// <summary>
/// Manages a broker's cluster membership (KIP-631): registration, heartbeats and controlled shutdown. It works the same with a local and a remote controller.
/// </summary>
/// <remarks>One loop sends one request at a time. It waits for the heartbeat interval, or until there is a change to report.</remarks>
/// <param name="options">The broker's registration data and timeouts.</param>
/// <param name="controller">The channel to the active controller, with its own connection.</param>
/// <param name="offlineDirectories">The ids of the log directories that failed.</param>
/// <param name="time">For intervals.</param>
/// <param name="logger">Logs the broker's state changes.</param>
public sealed partial class BrokerLifecycle(
    BrokerLifecycleOptions options,
    IControllerChannel controller,
    Func<IReadOnlyList<Uuid>> offlineDirectories,
    TimeProvider time,
    ILogger<BrokerLifecycle> logger) : IMetadataPublisher, IAsyncDisposable
{
    // These are properties, because static fields would initialize this class's log messages at every start.
    private static TimeSpan FirstRetry => TimeSpan.FromMilliseconds(20);
    private static TimeSpan ShutdownPoll => TimeSpan.FromMilliseconds(50);

    // Requests fail during every election, so only a longer failure is logged. A controller's refusal is logged sooner.
    private static TimeSpan ElectionGrace => TimeSpan.FromSeconds(5);
    private static TimeSpan RefusalGrace => TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a broker stays listed after its partitions have other leaders. Clients that still send to it learn the new leader, even after librdkafka's pause of up to
    /// 100 ms. A client whose metadata response no longer lists the old leader forgets the partition, and retries after up to a second.
    /// </summary>
    private static TimeSpan ShutdownLinger => TimeSpan.FromMilliseconds(200);

    private readonly RequestLoop _loop = new(time);
    private readonly TaskCompletionSource _serving = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly RepeatedFailure _failure = new(time);
    private readonly IdConflicts _conflicts = new(options, time);
    private int _failures;
    private volatile string? _idConflict;
    private MetadataImage _image = MetadataImage.Empty;
    private long _brokerEpoch = -1;
    private volatile bool _isRegistered;
    private volatile bool _wantsShutdown;
    private volatile Uuid[] _reported = [];
    private volatile bool _isFencedForSpace;
    private volatile bool _hasHungDisk;

    /// <summary>Raised when <see cref="IsWithdrawn"/> has become true.</summary>
    public event Action? Withdrawn;

    /// <summary>The ids of the log directories that take no new replicas (KIP-1066).</summary>
    public Func<IEnumerable<Uuid>> CordonedDirectories { get; init; } = () => [];

    /// <summary>Whether this node cannot follow the metadata because its disk is full. The broker then asks to be fenced.</summary>
    public Func<bool> IsSuspended { get; init; } = () => false;

    /// <summary>Whether the controller has yet to learn that replicas have lost records. A starting broker stays fenced until then.</summary>
    internal Func<bool> HasUnreportedLoss { get; set; } = () => false;

    /// <summary>Whether the active controller is another process with this node's id. No registration can reach it then.</summary>
    public Func<bool> HasControllerWithSameId { get; init; } = () => false;

    /// <summary>
    /// True while this node is suspended and a controller has fenced it. The cluster continues without it, so its answers would be out of date.
    /// Without a controller, as when all disks are full, the broker keeps serving reads. Also true after <see cref="SetDiskHung"/>.
    /// </summary>
    public bool IsWithdrawn => _hasHungDisk || (_isFencedForSpace && IsSuspended());

    /// <summary>The registration's epoch, which fences the requests of earlier processes; -1 before the registration.</summary>
    public long BrokerEpoch => Interlocked.Read(ref _brokerEpoch);

    /// <summary>True if other active brokers could take over this one's leaderships.</summary>
    public bool HasSuccessors => Volatile.Read(ref _image).Cluster.Brokers.Values.Any(broker => broker.IsActive && broker.Id != options.BrokerId);

    /// <summary>Whether this broker is in the ISR of a partition together with another one.</summary>
    internal bool SharesIsr => Volatile.Read(ref _image).Topics.AllPartitions()
        .Any(each => each.Partition.Isr.Length > 1 && each.Partition.Isr.Contains(options.BrokerId));

    /// <summary>True once a controller has unfenced this process. Before that it leads nothing.</summary>
    public bool IsAdmitted => _serving.Task.IsCompletedSuccessfully;

    /// <summary>A message for the user while another process holds this broker's id; otherwise null.</summary>
    public string? IdConflict => _idConflict;

    /// <summary>Whether a controller has been told that a log directory failed.</summary>
    public bool HasReported(Uuid directoryId) => _reported.Contains(directoryId);

    /// <summary>
    /// Registers, and returns when the broker is unfenced in its own image, so that it may serve.
    /// </summary>
    /// <param name="isBusy">Whether the broker is still applying an image. Opening the logs after a crash may take long, and that time does not count.</param>
    /// <param name="cancellation">Ends the wait.</param>
    /// <exception cref="BrokerRegistrationException">The controller rejected this broker permanently, or did not unfence it in time.</exception>
    public async Task StartAsync(Func<bool>? isBusy = null, CancellationToken cancellation = default)
    {
        _loop.Start("broker heartbeat", stopping => _isRegistered ? HeartbeatAsync(stopping) : RegisterAsync(stopping));
        while (true)
        {
            bool hadImage = HasImage;
            try
            {
                await _serving.Task.WaitAsync(options.RegistrationTimeout, time, cancellation).ConfigureAwait(false);
                return;
            }
            catch (TimeoutException) when (isBusy?.Invoke() == true || hadImage != HasImage)
            {
                // The time restarts: no controller unfences a broker that has not opened its logs.
            }
            catch (TimeoutException e) when (IdConflict is { } conflict)
            {
                throw new BrokerRegistrationException(conflict, e);
            }
            catch (TimeoutException e)
            {
                throw new BrokerRegistrationException(
                    $"no controller registered and unfenced this broker within {options.RegistrationTimeout.TotalSeconds:0} s "
                        + "(initial.broker.registration.timeout.ms)",
                    e);
            }
        }
    }

    /// <summary>Hands over the broker's leaderships. It returns when the controller permits the shutdown or the timeout expires.</summary>
    /// <param name="timeout">The longest wait. Without a controller, no other broker can take over.</param>
    public async Task ShutDownAsync(TimeSpan timeout)
    {
        if (!IsAdmitted || _loop.IsStopped)
        {
            return;
        }
        _wantsShutdown = true;
        _loop.Wake();
        try
        {
            await _released.Task.WaitAsync(timeout, time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            LogNotReleased(options.BrokerId, timeout.TotalSeconds);
        }
    }

    /// <summary>Sends a heartbeat at once, for example after a directory failure or a controller change.</summary>
    public void SendNow() => _loop.Wake();

    /// <summary>
    /// Asks to be fenced and refuses clients while a disk hangs. It waits for no confirmation, because the hang can block the heartbeats too. The session
    /// then expires.
    /// </summary>
    internal void SetDiskHung(bool isHung)
    {
        _hasHungDisk = isHung;
        _loop.Wake();
        if (isHung)
        {
            Withdrawn?.Invoke();
        }
    }

    /// <inheritdoc/>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        Volatile.Write(ref _image, image);
        ReportFencing(delta, image);
        if (image.Features.EffectiveMetadataVersion.HasDirectories && SelfIn(image) is { Directories.IsEmpty: true })
        {
            // Register again with the directories. Every image is checked, because an earlier registration may still be in flight when the version changes.
            _isRegistered = false;
        }
        bool isStarting = !_serving.Task.IsCompleted && SelfIn(image) is not { Fenced: false };
        bool isAnotherStopping = image.Cluster.Brokers.Values.Any(broker => broker.InControlledShutdown && !broker.Fenced && broker.Id != options.BrokerId);
        // A broker that stops waits until all others have caught up with the metadata.
        if (isAnotherStopping || !_isRegistered || isStarting)
        {
            _loop.Wake();
        }
    }

    /// <inheritdoc/>
    public void OnMetadataVisible(MetadataDelta delta)
    {
        // If the start ended earlier, the first requests could see an image in which this broker is fenced and leads nothing.
        if (SelfIn(Volatile.Read(ref _image)) is { Fenced: false })
        {
            _serving.TrySetResult();
        }
    }

    /// <summary>Sends no further requests.</summary>
    public ValueTask DisposeAsync() => _loop.DisposeAsync();

    private bool HasImage => !ReferenceEquals(Volatile.Read(ref _image), MetadataImage.Empty);

    /// <summary>The registration of this process, or null.</summary>
    private BrokerRegistration? SelfIn(MetadataImage image) =>
        image.Cluster.TryGetBroker(options.BrokerId, out BrokerRegistration? self) && self.IncarnationId == options.IncarnationId ? self : null;

    private void ReportFencing(MetadataDelta delta, MetadataImage image)
    {
        if (!IsAdmitted || _wantsShutdown || _loop.IsStopped)
        {
            return;
        }
        bool wasFenced = delta.HasFenced(options.BrokerId);
        if (wasFenced)
        {
            LogFenced(options.BrokerId);
        }
        if ((wasFenced || SelfIn(delta.Before) is { Fenced: true }) && SelfIn(image) is { Fenced: false })
        {
            LogUnfenced(options.BrokerId);
        }
    }

    private async Task<TimeSpan> RegisterAsync(CancellationToken stopping)
    {
        using PeerResult<BrokerRegistrationResponse> answer = await controller.SendAsync(
            PeerRequest.Of(Registration(), options.HeartbeatInterval), stopping).ConfigureAwait(false);
        ErrorCode? error = answer.IsAnswered ? answer.Response.ErrorCode : null;
        bool hasControllerWithSameId = error != ErrorCode.None && HasControllerWithSameId();
        _idConflict = _conflicts.Describe(error == ErrorCode.DuplicateBrokerRegistration, hasControllerWithSameId, Volatile.Read(ref _image).Cluster);
        switch (error)
        {
            case ErrorCode.None:
                Interlocked.Exchange(ref _brokerEpoch, answer.Response.BrokerEpoch);
                _isRegistered = true;
                LogRegistered(options.BrokerId, answer.Response.BrokerEpoch);
                return Succeeded(TimeSpan.Zero);
            case ErrorCode.InconsistentClusterId or ErrorCode.InvalidRegistration:
                Refuse($"{error}, {ErrorCodes.Message(error.Value)}");
                break;
            case ErrorCode.UnsupportedVersion when Volatile.Read(ref _image) is { Features.MetadataVersion: not null } image:
                // The response does not name the unsupported feature, but the image does. Without an image, the registration is retried.
                Refuse($"{error}, {image.Features.DescribeUnsupported(image.Cluster)}");
                break;
        }
        return Failed("register", error, answer.Reason);
    }

    private void Refuse(string reason) =>
        _serving.TrySetException(new BrokerRegistrationException($"the controller refuses this broker: {reason}"));

    private async Task<TimeSpan> HeartbeatAsync(CancellationToken stopping)
    {
        bool wantsShutdown = _wantsShutdown;
        bool lacksSpace = IsSuspended();
        _isFencedForSpace &= lacksSpace;
        if (_isFencedForSpace && !wantsShutdown)
        {
            // A fenced broker stays fenced without heartbeats.
            return options.HeartbeatInterval;
        }
        Uuid[] offline = [.. offlineDirectories()];

        // The offset is read first, because the losses are known once the image has the registration.
        long offset = Volatile.Read(ref _image).Provenance.LastContainedOffset;
        bool staysFenced = lacksSpace || _hasHungDisk || (!IsAdmitted && HasUnreportedLoss());
        using PeerResult<BrokerHeartbeatResponse> answer = await controller.SendAsync(
            PeerRequest.From(ApiKey.BrokerHeartbeat, 0, options.HeartbeatInterval, version => Heartbeat(version, offset, wantsShutdown, staysFenced, offline)),
            stopping).ConfigureAwait(false);
        if (!answer.IsAnswered || answer.Response.ErrorCode != ErrorCode.None)
        {
            return Failed("send a heartbeat", answer.IsAnswered ? answer.Response.ErrorCode : null, answer.Reason);
        }
        _reported = offline;
        if (lacksSpace && answer.Response.IsFenced && !_isFencedForSpace)
        {
            _isFencedForSpace = true;
            LogWithdrawn(options.BrokerId);
            Withdrawn?.Invoke();
        }
        if (wantsShutdown && answer.Response.ShouldShutDown)
        {
            _released.TrySetResult();
            await _loop.StopAsync().ConfigureAwait(false);
        }
        // A broker that has not caught up sends another heartbeat with the next image.
        return Succeeded(!wantsShutdown ? options.HeartbeatInterval : HasSuccessors ? ShutdownLinger : ShutdownPoll);
    }

    private TimeSpan Succeeded(TimeSpan pause)
    {
        _failures = 0;
        _failure.End();
        return pause;
    }

    private TimeSpan Failed(string what, ErrorCode? error, string? reason)
    {
        string cause = error is { } code ? $"the controller returned {code}" : reason ?? "no response";
        string failure = IdConflict ?? cause;
        TimeSpan grace = error is null or ErrorCode.NotController ? ElectionGrace : RefusalGrace;
        if (_failure.ShouldLog(failure, grace))
        {
            LogFailed(options.BrokerId, what, failure);
        }
        _failures++;
        return new Backoff(FirstRetry, options.HeartbeatInterval).After(_failures);
    }

    private BrokerRegistrationRequest Registration() => new()
    {
        BrokerId = options.BrokerId,
        ClusterId = options.ClusterId,
        IncarnationId = options.IncarnationId,
        Listeners = [.. options.Endpoints.Select(endpoint => new BrokerRegistrationRequest.Listener
        {
            Name = endpoint.ListenerName,
            Host = endpoint.Host,
            Port = (ushort)endpoint.Port,
            SecurityProtocol = endpoint.SecurityProtocol,
        })],
        Features = [.. FeatureCatalog.Supported.Select(feature => new BrokerRegistrationRequest.Feature
        {
            Name = feature.Key,
            MinSupportedVersion = feature.Value.Min,
            MaxSupportedVersion = feature.Value.Max,
        })],
        Rack = options.Rack,
        MinInsyncReplicas = options.MinInsyncReplicas,
        LogDirs = [.. options.Directories],
        PreviousBrokerEpoch = options.PreviousBrokerEpoch,
        FlushedBrokerEpoch = options.LastRun?.BrokerEpoch ?? -1,
        HasFlushedUnlisted = options.LastRun?.Flushed.HasUnlisted ?? false,
        ListedTopics = [.. options.LastRun?.Flushed.Listed ?? Enumerable.Empty<string>()],
    };

    private BrokerHeartbeatRequest Heartbeat(short version, long offset, bool wantsShutdown, bool wantsFence, Uuid[] offline) => new()
    {
        BrokerId = options.BrokerId,
        BrokerEpoch = BrokerEpoch,
        CurrentMetadataOffset = offset,
        WantFence = wantsFence,
        WantShutDown = wantsShutdown,
        OfflineLogDirs = version >= 1 ? [.. offline] : [],
        CordonedLogDirs = version >= 2 ? [.. CordonedDirectories()] : null,
    };

    [LoggerMessage(Level = LogLevel.Debug, Message = "Registered broker {BrokerId} with epoch {BrokerEpoch}")]
    private partial void LogRegistered(int brokerId, long brokerEpoch);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Broker {BrokerId} could not {What}: {Reason}")]
    private partial void LogFailed(int brokerId, string what, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The controller has fenced broker {BrokerId}. It leads no partitions until a heartbeat unfences it")]
    private partial void LogFenced(int brokerId);

    [LoggerMessage(Level = LogLevel.Information, Message = "Broker {BrokerId} is no longer fenced")]
    private partial void LogUnfenced(int brokerId);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Broker {BrokerId} is fenced and refuses clients until its metadata log has disk space again")]
    private partial void LogWithdrawn(int brokerId);

    [LoggerMessage(Level = LogLevel.Warning, Message = "No controller confirmed within {Seconds} s that broker {BrokerId} may stop; it stops anyway")]
    private partial void LogNotReleased(int brokerId, double seconds);
}
