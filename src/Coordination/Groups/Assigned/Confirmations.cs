using Compat.Coordination.Groups.Common;

namespace Compat.Coordination.Groups.Assigned;

/// <summary>What a member has confirmed of its assignment. Not logged.</summary>
/// <remarks>
/// A client reports its partitions only when they change. The coordinator must therefore not wait for a report that the client has already sent,
/// either to an earlier coordinator or before a heartbeat that arrived late.
/// </remarks>
internal sealed class Confirmations<TKey>
    where TKey : IComparable<TKey>, IEquatable<TKey>
{
    private bool _wasAsked;

    /// <summary>Assigned partitions that the member's latest report lacks.</summary>
    public PartitionSet<TKey> Missing { get; set; } = PartitionSet<TKey>.Empty;

    /// <summary>The missing partitions that an earlier report had. The member has dropped them, or the two reports have arrived out of order.</summary>
    public PartitionSet<TKey> Retracted { get; private set; } = PartitionSet<TKey>.Empty;

    /// <summary>Whether the member was loaded and has not reported its partitions since.</summary>
    public bool AreUnknown { get; set; }

    /// <summary>Takes in a heartbeat.</summary>
    /// <param name="holding">The member's assignment before the heartbeat.</param>
    /// <param name="owned">The reported partitions; null if the heartbeat omits them.</param>
    public void NoteHeartbeat(Holding<TKey> holding, PartitionSet<TKey>? owned)
    {
        bool isFirstReport = _wasAsked || AreUnknown || holding.Epoch <= Holding<TKey>.JoinEpoch;
        _wasAsked = false;
        if (owned is null)
        {
            return;
        }

        PartitionSet<TKey> neverConfirmed = Missing.Except(Retracted);
        Missing = holding.Assigned.Except(owned);
        Retracted = isFirstReport ? PartitionSet<TKey>.Empty : Missing.Except(neverConfirmed);
        AreUnknown = false;
    }

    /// <summary>
    /// The member was asked for a report. librdkafka repeats its request unchanged instead, so the partitions in doubt count as confirmed until a
    /// report says otherwise.
    /// </summary>
    public void NoteAsked()
    {
        Missing = Missing.Except(Retracted);
        Retracted = PartitionSet<TKey>.Empty;
        AreUnknown = false;
        _wasAsked = true;
    }
}
