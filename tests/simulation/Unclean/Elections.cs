using Compat.Replication.Metadata;

namespace Compat.Simulation.Unclean;

/// <summary>The states of one partition that were seen, and what they say about unclean elections.</summary>
internal sealed class Elections
{
    private readonly SortedDictionary<int, PartitionRegistration> _seen = [];

    public void See(PartitionRegistration state) => _seen.TryAdd(state.PartitionEpoch, state);

    /// <summary>The last leader epoch that may have begun with an unclean election; -1 if there is none.</summary>
    public int LastUnclean()
    {
        int last = -1;
        (int PartitionEpoch, int LeaderEpoch) before = (0, 0);
        foreach (PartitionRegistration state in _seen.Values)
        {
            // A leader reports its recovery at once, so the state that shows its election can fall between two looks.
            bool isElectionUnseen = state.LeaderEpoch > before.LeaderEpoch && state.PartitionEpoch > before.PartitionEpoch + 1;
            if (state.LeaderRecoveryState != 0 || isElectionUnseen)
            {
                last = state.LeaderEpoch;
            }

            before = (state.PartitionEpoch, state.LeaderEpoch);
        }

        return last;
    }
}
