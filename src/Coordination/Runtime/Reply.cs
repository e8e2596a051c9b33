using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>A response that is decided in a turn, and released when all records that the turn saw are committed.</summary>
internal abstract class Reply
{
    /// <summary>Sends the decided response.</summary>
    public abstract void Release();

    /// <summary>Sends <paramref name="error"/> instead of the response.</summary>
    public abstract void Fail(ErrorCode error);
}

/// <summary>A response that may be decided in a later turn than its request. The awaiting code continues on the thread pool, never inside the turn.</summary>
/// <typeparam name="T">The response.</typeparam>
internal abstract class Reply<T> : Reply
    where T : class
{
    private readonly TaskCompletionSource<T> _source = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private T? _response;

    /// <summary>Completes with the response.</summary>
    public Task<T> Task => _source.Task;

    /// <summary>The decided response, whether or not it has been released.</summary>
    public T? Response => _response;

    public void Decide(T response) => _response ??= response;

    public override void Release() => _source.TrySetResult(_response ?? throw new InvalidOperationException("A reply is released before it is decided."));

    public override void Fail(ErrorCode error) => _source.TrySetResult(Failed(error));

    /// <summary>The error response for <paramref name="error"/>.</summary>
    public abstract T Failed(ErrorCode error);
}
