using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Platform.Processes;
using Compat.Wire;

namespace Compat.Testing.Traffic;

/// <summary>
/// The group members that send heartbeats to one broker. A jump of the clock would end all their sessions, because their own clocks do not jump. So the
/// timers of the group coordinator wait until each has sent its next heartbeat, and then only the sessions of dead members end.
/// </summary>
/// <remarks>It has one entry for each connection with a recent heartbeat.</remarks>
internal sealed class LiveMembers(KafkaClock clock)
{
    // A third of the default session, which is the longest heartbeat interval that Kafka recommends.
    private static readonly TimeSpan LongestInterval = TimeSpan.FromSeconds(15);

    private readonly Lock _lock = new();
    private readonly Dictionary<ConnectionInfo, Heartbeat> _latest = new(ReferenceEqualityComparer.Instance);

    /// <summary>Whether a live member has not sent a heartbeat since the last jump.</summary>
    public bool IsAnyBehind()
    {
        lock (_lock)
        {
            return _latest.Values.Any(heartbeat => heartbeat.ReceivedAt < clock.LastJump && heartbeat.IsRecent);
        }
    }

    /// <summary>Notes a request that starts or renews a session. A member that was answered with an error has to join again and is not awaited.</summary>
    public void OnAnswered(RequestContext request)
    {
        if (!RenewsSession(request.ApiKey))
        {
            return;
        }

        var heartbeat = new Heartbeat(request.ReceivedAt, HostMachine.Time.GetTimestamp(), request.ConnectionClosed);
        bool isAccepted = request.Response is IResponse response && response.FindErrors() is null;
        lock (_lock)
        {
            if (!_latest.Remove(request.Connection))
            {
                foreach (ConnectionInfo gone in _latest.Where(member => !member.Value.IsRecent).Select(member => member.Key).ToList())
                {
                    _latest.Remove(gone);
                }
            }

            if (isAccepted)
            {
                _latest[request.Connection] = heartbeat;
            }
        }
    }

    /// <summary>Wraps the faults, so that a member whose heartbeat a fault hits counts as dead.</summary>
    public IRequestInterceptor Watch(IRequestInterceptor faults) => new FaultWatch(this, faults);

    private static bool RenewsSession(ApiKey api) =>
        api is ApiKey.JoinGroup or ApiKey.SyncGroup or ApiKey.Heartbeat or ApiKey.ConsumerGroupHeartbeat or ApiKey.ShareGroupHeartbeat or ApiKey.StreamsGroupHeartbeat;

    /// <param name="ReceivedAt">The timestamp by the cluster's clock.</param>
    /// <param name="AnsweredAt">The timestamp by the machine's clock.</param>
    /// <param name="Closed">Ends with the member's connection.</param>
    private sealed record Heartbeat(long ReceivedAt, long AnsweredAt, CancellationToken Closed)
    {
        public bool IsRecent => !Closed.IsCancellationRequested && HostMachine.Time.GetElapsedTime(AnsweredAt) < LongestInterval;
    }

    private sealed class FaultWatch(LiveMembers members, IRequestInterceptor faults) : IRequestInterceptor
    {
        public InterceptedRequest? Intercept(ConnectionInfo connection, in RequestHeader header, ApiHandler handler, ReadOnlyMemory<byte> body)
        {
            InterceptedRequest? hit = faults.Intercept(connection, header, handler, body);
            if (hit is not null && RenewsSession(header.Key))
            {
                lock (members._lock)
                {
                    members._latest.Remove(connection);
                }
            }

            return hit;
        }
    }
}
