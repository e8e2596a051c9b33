using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>An answer: decided in a turn, released when everything that the turn saw is committed.</summary>
internal abstract class Reply
{
    /// <summary>Sends the decided answer.</summary>
    public abstract void Release();

    /// <summary>Sends <paramref name="error"/> instead of the answer.</summary>
    public abstract void Fail(ErrorCode error);
}

/// <summary>
/// An answer that may come in a later turn than its request. The awaiting code continues in the thread pool, never
/// inside the turn that answers.
/// </summary>
/// <typeparam name="T">The response.</typeparam>
internal abstract class Reply<T> : Reply
    where T : class
{
    private readonly TaskCompletionSource<T> _source = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private T? _response;

    /// <summary>The answer.</summary>
    public Task<T> Task => _source.Task;

    /// <summary>The decided answer, whether or not it has been released.</summary>
    public T? Response => _response;

    public void Decide(T response) => _response ??= response;

    public override void Release() => _source.TrySetResult(_response ?? throw new InvalidOperationException("A reply is released before it is decided."));

    public override void Fail(ErrorCode error) => _source.TrySetResult(Failed(error));

    /// <summary>The response that says <paramref name="error"/>.</summary>
    public abstract T Failed(ErrorCode error);
}
