namespace Compat.Replication.Quorum.Core;

/// <summary>
/// The requests in flight: one per node, so that a slow node is not flooded, with a backoff after a failure. Requests about voters have a second slot, so that they delay
/// no commit. A response without a matching request is late and is ignored.
/// </summary>
internal sealed class Requests(MetadataQuorumOptions options)
{
    private readonly Dictionary<(int NodeId, bool IsAside), Target> _targets = [];
    private long _lastCorrelationId;

    /// <summary>True if a request may be sent to a node now.</summary>
    public bool IsReady(int nodeId, long nowMs, bool isAside = false) => !_targets.TryGetValue((nodeId, isAside), out Target? target) || nowMs >= target.BusyUntilMs;

    /// <summary>True if a request is in flight.</summary>
    public bool IsInFlight(int nodeId, long nowMs) =>
        _targets.TryGetValue((nodeId, false), out Target? target) && target.CorrelationId is not null && nowMs < target.BusyUntilMs;

    /// <summary>The latest time at which the next request to a node may be sent.</summary>
    public long BusyUntilMs(int nodeId) => _targets.TryGetValue((nodeId, false), out Target? target) ? target.BusyUntilMs : 0;

    /// <summary>Registers a request and returns its correlation id.</summary>
    public long Begin(int nodeId, long nowMs, int extraWaitMs, bool isAside = false)
    {
        long correlationId = ++_lastCorrelationId;
        _targets[(nodeId, isAside)] = new Target(correlationId, nowMs + options.RequestTimeoutMs + extraWaitMs);
        return correlationId;
    }

    /// <summary>Ends the request that a response or failure belongs to; false if there is none.</summary>
    public bool TryEnd(int nodeId, long correlationId, out bool isAside)
    {
        isAside = _targets.GetValueOrDefault((nodeId, true))?.CorrelationId == correlationId;
        return _targets.GetValueOrDefault((nodeId, isAside))?.CorrelationId == correlationId && _targets.Remove((nodeId, isAside));
    }

    /// <summary>Delays the next request to a node.</summary>
    public void BackOff(int nodeId, long nowMs, bool isAside) => _targets[(nodeId, isAside)] = new Target(null, nowMs + options.RetryBackoffMs);

    /// <summary>Forgets all requests, because a new state sends different ones.</summary>
    public void Reset() => _targets.Clear();

    private sealed record Target(long? CorrelationId, long BusyUntilMs);
}
