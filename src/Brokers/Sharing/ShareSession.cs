namespace Compat.Brokers.Sharing;

/// <summary>
/// The partitions that a member of a share group reads from this broker, kept between its requests. The session ends with its
/// connection, which releases the member's records. Lock the session for every use except <see cref="IsClosed"/>.
/// </summary>
/// <param name="groupId">The group.</param>
/// <param name="memberId">The member.</param>
/// <param name="grant">Identifies the client that may fetch through the session; null without an authorizer.</param>
internal sealed class ShareSession(string groupId, string memberId, object? grant)
{
    /// <summary>A session with more partitions ends. A client can add any number of unknown ones over time.</summary>
    public const int MaxPartitions = 100_000;

    private readonly HashSet<ShareTarget> _known = [];
    private readonly List<ShareTarget> _targets = [];
    private volatile bool _isClosed;

    public string GroupId => groupId;

    public string MemberId => memberId;

    public object? Grant => grant;

    /// <summary>The epoch that the next request must have.</summary>
    public int Epoch { get; private set; } = 1;

    /// <summary>Whether the session has ended, so that it acquires no more records.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>The callback that ends the session when its connection closes.</summary>
    public CancellationTokenRegistration Closing { get; set; }

    /// <summary>The partitions, rotated for each request so that none starves.</summary>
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
        _known.ExceptWith(forgotten);
        if (_known.Count < _targets.Count)
        {
            _targets.RemoveAll(target => !_known.Contains(target));
            added.RemoveAll(target => !_known.Contains(target));
        }

        return added;
    }

    /// <summary>Advances the epoch. It wraps around to 1, because 0 opens a session.</summary>
    public void Advance() => Epoch = Epoch == int.MaxValue ? 1 : Epoch + 1;

    /// <summary>Ends the session.</summary>
    public void Close() => _isClosed = true;
}
