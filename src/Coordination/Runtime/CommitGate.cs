using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>Holds decided responses, in offset order, until the high watermark reaches the log end offset of their turn.</summary>
internal sealed class CommitGate
{
    /// <summary>The maximum number of waiting responses per shard.</summary>
    public const int MaxWaiting = 1 << 18;

    private readonly Lock _lock = new();
    private readonly Queue<Waiting> _waiting = new();

    /// <summary>When the oldest response times out; <see cref="long.MaxValue"/> if none waits.</summary>
    public long NextDueMs
    {
        get
        {
            lock (_lock)
            {
                return _waiting.TryPeek(out Waiting next) ? next.DueMs : long.MaxValue;
            }
        }
    }

    /// <summary>Holds a response.</summary>
    /// <param name="reply">The response.</param>
    /// <param name="offset">The high watermark at which it is released.</param>
    /// <param name="dueMs">When it times out, in milliseconds of the monotonic clock.</param>
    /// <returns>False if too many responses are waiting.</returns>
    public bool TryHold(Reply reply, long offset, long dueMs)
    {
        lock (_lock)
        {
            if (_waiting.Count >= MaxWaiting)
            {
                return false;
            }

            _waiting.Enqueue(new Waiting(reply, offset, dueMs));
            return true;
        }
    }

    /// <summary>Releases the responses whose records are committed.</summary>
    public void Advance(long highWatermark)
    {
        lock (_lock)
        {
            while (_waiting.TryPeek(out Waiting next) && next.Offset <= highWatermark)
            {
                _waiting.Dequeue();
                next.Reply.Release();
            }
        }
    }

    /// <summary>Fails the responses that have timed out. Their records stay in the log and may still be committed.</summary>
    public void Expire(long nowMs)
    {
        lock (_lock)
        {
            while (_waiting.TryPeek(out Waiting next) && next.DueMs <= nowMs)
            {
                _waiting.Dequeue();
                next.Reply.Fail(ErrorCode.CoordinatorNotAvailable);
            }
        }
    }

    /// <summary>Fails all waiting responses.</summary>
    public void FailAll(ErrorCode error)
    {
        lock (_lock)
        {
            while (_waiting.TryDequeue(out Waiting next))
            {
                next.Reply.Fail(error);
            }
        }
    }

    private readonly record struct Waiting(Reply Reply, long Offset, long DueMs);
}
