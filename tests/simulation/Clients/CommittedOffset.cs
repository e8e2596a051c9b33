using Compat.Simulation.Choosing;
using Compat.Simulation.Time;

namespace Compat.Simulation.Clients;

/// <summary>An offset that a group commits for a partition, each time a greater one: what was acknowledged never goes back.</summary>
internal sealed class CommittedOffset(string group, int partition)
{
    private long _acknowledged = -1;
    private long _asked = -1;

    /// <summary>How many commits were acknowledged.</summary>
    public int Commits { get; private set; }

    /// <summary>As in Kafka, the check for expired offsets removes an empty group without offsets.</summary>
    public static bool MayLoseGroup(Plan plan, IEnumerable<CommittedOffset> offsets) => plan.ExpiryMs is not null && offsets.All(offset => offset.Commits == 0);

    /// <summary>Commits an offset, and notes whether that was acknowledged.</summary>
    public async Task<Wire.ErrorCode> CommitAsync(GroupClient client, long offset, string memberId = "", int generation = -1)
    {
        _asked = Math.Max(_asked, offset);
        Wire.ErrorCode error = await client.CommitAsync(partition, offset, memberId, generation);
        if (error == Wire.ErrorCode.None)
        {
            _acknowledged = Math.Max(_acknowledged, offset);
            Commits++;
        }

        return error;
    }

    /// <summary>What the coordinator says is committed; null if nobody says.</summary>
    /// <exception cref="SimulationException">It has gone back, or nobody has committed it.</exception>
    public async Task<long?> FetchAsync(GroupClient client)
    {
        long least = _acknowledged;
        long? found = await client.FetchAsync(partition);
        return found < least || found > _asked
            ? throw new SimulationException($"{group} has committed {least} for partition {partition}, asked for at most {_asked}, and is answered {found}")
            : found;
    }
}
