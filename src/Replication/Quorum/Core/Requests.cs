namespace Compat.Replication.Quorum.Core;

/// <summary>
/// The requests under way: one a node, so that a slow node is not flooded, and a pause after a failure. Requests about voters have a slot of
/// their own, because no commit waits for them. An answer that belongs to no request came too late.
/// </summary>
internal sealed class Requests(MetadataQuorumOptions options)
{
    private readonly Dictionary<(int NodeId, bool IsAside), Target> _targets = [];
    private long _lastCorrelationId;

    /// <summary>True if a node can be asked now.</summary>
    public bool IsReady(int nodeId, long nowMs, bool isAside = false) => !_targets.TryGetValue((nodeId, isAside), out Target? target) || nowMs >= target.BusyUntilMs;

    /// <summary>True if an answer is waited for.</summary>
    public bool IsUnderWay(int nodeId, long nowMs) =>
        _targets.TryGetValue((nodeId, false), out Target? target) && target.CorrelationId is not null && nowMs < target.BusyUntilMs;

    /// <summary>Until when a node cannot be asked, at most.</summary>
    public long BusyUntilMs(int nodeId) => _targets.TryGetValue((nodeId, false), out Target? target) ? target.BusyUntilMs : 0;

    /// <summary>Notes a request and names it.</summary>
    public long Begin(int nodeId, long nowMs, int extraWaitMs, bool isAside = false)
    {
        long correlationId = ++_lastCorrelationId;
        _targets[(nodeId, isAside)] = new Target(correlationId, nowMs + options.RequestTimeoutMs + extraWaitMs);
        return correlationId;
    }

    /// <summary>Ends the request that an answer or a failure belongs to; false if there is none.</summary>
    public bool TryEnd(int nodeId, long correlationId, out bool isAside)
    {
        isAside = _targets.GetValueOrDefault((nodeId, true))?.CorrelationId == correlationId;
        return _targets.GetValueOrDefault((nodeId, isAside))?.CorrelationId == correlationId && _targets.Remove((nodeId, isAside));
    }

    /// <summary>Lets a node alone for a while.</summary>
    public void BackOff(int nodeId, long nowMs, bool isAside) => _targets[(nodeId, isAside)] = new Target(null, nowMs + options.RetryBackoffMs);

    /// <summary>Forgets everything: in another epoch other things are asked.</summary>
    public void Reset() => _targets.Clear();

    private sealed record Target(long? CorrelationId, long BusyUntilMs);
}
