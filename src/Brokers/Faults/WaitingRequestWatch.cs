using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Platform.Background;
using Compat.Platform.Processes;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Faults;

/// <summary>
/// Applies the faults that are added while one request waits. A fetch returns without records, and the fault hits the client's
/// next one, which keeps sessions and hit counts right. Other requests cannot be repeated safely, so the fault hits their responses.
/// </summary>
internal sealed class WaitingRequestWatch(Connection connection, FaultList faults, FaultInterceptor interceptor, TimeProvider time)
    : IRequestWatch
{
    // A test may limit a fault just after adding it, as in Close().Nth(3). The next fetch should not arrive in between.
    private static readonly TimeSpan EmptyResponseDelay = TimeSpan.FromMilliseconds(20);

    private readonly IReadOnlyList<Fault> _atArrival = faults.All;
    private Action<Fault>? _onAdded;
    private bool _isHandled;

    public CancellationToken Closed => connection.Closed;

    public void OnWaiting(RequestContext context, Action endWait)
    {
        _onAdded = _ => EndIfMatched();
        faults.Added += _onAdded;
        EndIfMatched();

        void EndIfMatched()
        {
            if (FindNewFaults(context).Length > 0)
            {
                endWait();
            }
        }
    }

    public void Complete(PendingRequest request)
    {
        faults.Added -= _onAdded;
        var context = (RequestContext)request;

        // A fault that takes the response over completes the request a second time.
        bool mayBeHit = !_isHandled && context.Response is not null && !Closed.IsCancellationRequested;
        _isHandled = true;
        if (!mayBeHit || FindNewFaults(context) is not [_, ..] added)
        {
            connection.Complete(context);
        }
        else if (TryEmpty(context.Response))
        {
            time.StartWork("delayed response", OnFailure.Continue, () => CompleteLaterAsync(context));
        }
        else
        {
            HitResponse(context, added);
        }
    }

    public void Fail(PendingRequest request, Exception exception)
    {
        faults.Added -= _onAdded;
        connection.Fail(request, exception);
    }

    public void Close(string reason) => connection.Close(reason);

    public void Mute(TimeSpan duration) => connection.Mute(duration);

    private static bool TryEmpty(object? response)
    {
        if (response is FetchResponse fetched)
        {
            fetched.Responses.ForEach(topic => topic.Partitions.ForEach(partition => partition.Records = RecordsPayload.Empty));
            return true;
        }

        // Acquired records are locked for this member, so they stay in the response.
        return response is ShareFetchResponse shared
            && shared.Responses.SelectMany(topic => topic.Partitions).All(partition => partition.AcquiredRecords.Count == 0);
    }

    // A fault that spares its first requests also spares those that came before them.
    private Fault[] FindNewFaults(RequestContext context) => faults.All == _atArrival
        ? []
        : [.. faults.All.Except(_atArrival).Where(fault => fault is { After: 0, IsOver: false } && interceptor.Matches(fault, context))];

    private async Task CompleteLaterAsync(RequestContext context)
    {
        // The broker's clock may be frozen.
        await Task.Delay(EmptyResponseDelay, HostMachine.Time);
        connection.Complete(context);
    }

    private LateFaultyRequest? TryHit(RequestContext context, ApiHandler handler, Fault[] added)
    {
        // An injected error promises that no record was stored or acquired.
        bool mayFail = context.ApiKey is ApiKey.JoinGroup or ApiKey.SyncGroup;
        return added.Where(fault => mayFail || fault.Effect != FaultEffect.Answer)
            .Select(fault => new LateFaultyRequest(fault, connection, handler, context.Request!, time))
            .FirstOrDefault(faulty => faulty.Fault.TryHit());
    }

    private void HitResponse(RequestContext context, Fault[] added)
    {
        if (context.Kind is not ApiHandler handler || TryHit(context, handler, added) is not { } faulty)
        {
            connection.Complete(context);
            return;
        }

        context.Kind = faulty;
        if (context.ApiKey == ApiKey.Produce && (faulty.TakesAnswer || faulty.Effect == FaultEffect.Close))
        {
            // Later produce requests may be in flight, and their responses must not take the place of this one.
            connection.Abort();
        }

        faulty.Start(context, () => connection.Complete(context));
    }
}
