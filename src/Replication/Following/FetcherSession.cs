using Compat.Wire;

namespace Compat.Replication.Following;

/// <summary>
/// The follower's side of a fetch session (KIP-227): its id and the epoch of the next request. Without a session, a request names
/// every partition. Within one, it names only the changed partitions.
/// </summary>
internal sealed class FetcherSession
{
    private const int NoSession = 0;
    private const int Initial = 0;

    /// <summary>The session's id, 0 for none.</summary>
    public int Id { get; private set; }

    /// <summary>The epoch of the next request.</summary>
    public int Epoch { get; private set; }

    /// <summary>Whether the next request has to name every partition.</summary>
    public bool IsFull => Epoch == Initial;

    /// <summary>Advances the session after a successful response; false if the leader has closed the session.</summary>
    public bool Continue(int answeredId)
    {
        if (answeredId == NoSession)
        {
            bool wasFull = IsFull;
            (Id, Epoch) = (NoSession, Initial);
            return wasFull;
        }
        Id = answeredId;
        Epoch = Epoch == int.MaxValue ? 1 : Epoch + 1;
        return true;
    }

    /// <summary>Starts over after an error. The next request closes the old session if the leader still has it.</summary>
    public void Restart(ErrorCode error = ErrorCode.None)
    {
        Id = error == ErrorCode.FetchSessionIdNotFound ? NoSession : Id;
        Epoch = Initial;
    }
}
