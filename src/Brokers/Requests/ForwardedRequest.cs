using Compat.Brokers.Transport;

namespace Compat.Brokers.Requests;

/// <summary>What a request that came in an envelope has in place of a connection.</summary>
internal sealed class ForwardedRequest(CancellationToken closed) : IRequestOwner
{
    private readonly TaskCompletionSource _completed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public CancellationToken Closed => closed;

    /// <summary>Completes when the request has its answer; fails when its handler failed.</summary>
    public Task Completed => _completed.Task;

    public void Complete(PendingRequest request) => _completed.TrySetResult();

    public void Fail(PendingRequest request, Exception exception) => _completed.TrySetException(exception);

    public void Mute(TimeSpan time)
    {
        // The connection is another broker's, and has the requests of others.
    }

    public void Close(string reason) => _completed.TrySetException(new InvalidOperationException(reason));
}
