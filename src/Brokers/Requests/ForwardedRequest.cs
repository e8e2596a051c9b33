using Compat.Brokers.Transport;

namespace Compat.Brokers.Requests;

/// <summary>Takes the place of the connection for a request that arrived in an envelope.</summary>
internal sealed class ForwardedRequest(CancellationToken closed) : IRequestOwner
{
    private readonly TaskCompletionSource _completed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public CancellationToken Closed => closed;

    /// <summary>Completes when the request has its response; fails if its handler failed.</summary>
    public Task Completed => _completed.Task;

    public void Complete(PendingRequest request) => _completed.TrySetResult();

    public void Fail(PendingRequest request, Exception exception) => _completed.TrySetException(exception);

    public void Mute(TimeSpan time)
    {
        // The connection belongs to another broker and also carries other clients' requests.
    }

    public void Close(string reason) => _completed.TrySetException(new InvalidDataException(reason));
}
