namespace Compat.Brokers.Sharing;

/// <summary>
/// The partitions that a member of a share group reads from this broker, remembered between its requests. It ends with its connection, and then
/// others get the member's records. Guard every use but that of <see cref="IsClosed"/> by locking the session.
/// </summary>
/// <param name="groupId">The group.</param>
/// <param name="memberId">The member.</param>
/// <param name="grant">Identifies the client that may fetch through the session; null without an authorizer.</param>
internal sealed class ShareSession(string groupId, string memberId, object? grant)
{
    private readonly HashSet<ShareTarget> _known = [];
    private readonly List<ShareTarget> _targets = [];
    private volatile bool _isClosed;

    public string GroupId => groupId;

    public string MemberId => memberId;

    public object? Grant => grant;

    /// <summary>The epoch that the next request must have.</summary>
    public int Epoch { get; private set; } = 1;

    /// <summary>Whether the member gets nothing any more.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>Ends with the connection.</summary>
    public CancellationTokenRegistration Closing { get; set; }

    /// <summary>The partitions; each request begins at another, so that none starves.</summary>
    public List<ShareTarget> Targets()
    {
        int first = _targets.Count == 0 ? 0 : (Epoch - 1) % _targets.Count;
        return [.. _targets[first..], .. _targets[..first]];
    }

    /// <summary>Adds and removes partitions.</summary>
    /// <returns>The partitions that are new to the session.</returns>
    public List<ShareTarget> Update(IEnumerable<ShareTarget> named, IEnumerable<ShareTarget> forgotten)
    {
        List<ShareTarget> added = [.. named.Where(_known.Add)];
        _targets.AddRange(added);
        foreach (ShareTarget target in forgotten.Where(_known.Remove))
        {
            _targets.Remove(target);
        }

        added.RemoveAll(target => !_known.Contains(target));
        return added;
    }

    /// <summary>Goes on to the next request. After the greatest epoch comes 1, since 0 begins a session.</summary>
    public void Advance() => Epoch = Epoch == int.MaxValue ? 1 : Epoch + 1;

    /// <summary>Ends the session.</summary>
    public void Close() => _isClosed = true;
}
