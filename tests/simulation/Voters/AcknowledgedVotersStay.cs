using Compat.Brokers.Hosting;
using Compat.Replication.Partitions;
using Compat.Simulation.Invariants;
using Compat.Simulation.Nodes;

namespace Compat.Simulation.Voters;

/// <summary>An acknowledged change of a voter is in every later voter set, until somebody asks for the opposite.</summary>
internal sealed class AcknowledgedVotersStay : Invariant
{
    private readonly List<Change> _changes = [];
    private readonly HashSet<(VoterKey Voter, bool IsAdded)> _underWay = [];

    /// <summary>Notes an acknowledged change. It proves nothing if an opposite request may still arrive.</summary>
    public void Expect(VoterKey voter, bool isAdded)
    {
        if (!_underWay.Contains((voter, !isAdded)))
        {
            _changes.Add(new Change(voter, isAdded));
        }
    }

    /// <summary>The voter is about to be changed again.</summary>
    public void Forget(VoterKey voter) => _changes.RemoveAll(change => change.Voter == voter);

    /// <summary>A node is about to ask for the removal of its own entry.</summary>
    public void ForgetAdditionOf(int nodeId) => _changes.RemoveAll(change => change.IsAdded && change.Voter.Id == nodeId);

    /// <summary>Notes a request of which the network or a forwarding broker may still have a copy.</summary>
    public void MayStillArrive(VoterKey voter, bool isAdded) => _underWay.Add((voter, isAdded));

    public bool MayBeRemoved(VoterKey voter) => _underWay.Contains((voter, false));

    protected override void Check(IReadOnlyList<SimulatedBroker> brokers, List<(SimulatedBroker Broker, Partition Partition)> replicas)
    {
        BrokerParts[] ready = [.. brokers.Select(broker => broker.Ready?.Parts).OfType<BrokerParts>()];
        if (ready.Length == brokers.Count)
        {
            // The answer names no offset, but the longest of all logs contains the change.
            _changes.ForEach(change => change.Before ??= ready.Max(parts => parts.Quorum.Standing.LogEndOffset));
        }

        foreach (BrokerParts parts in ready)
        {
            VoterKey[] voters = VoterKey.KnownTo(parts);
            if (_changes.Find(change => parts.Quorum.HighWatermark >= change.Before && voters.Contains(change.Voter) != change.IsAdded) is { } undone)
            {
                throw Broken($"{undone.Voter} was {(undone.IsAdded ? "added" : "removed")} before offset {undone.Before}; node {parts.NodeId} knows {string.Join(' ', voters.AsEnumerable())}");
            }
        }
    }

    private sealed record Change(VoterKey Voter, bool IsAdded)
    {
        /// <summary>An offset of the metadata log after the change; null until one is known.</summary>
        public long? Before { get; set; }
    }
}
