using Compat.Replication.Metadata;
using Compat.Simulation.Clients;
using Compat.Wire;

namespace Compat.Simulation.Damage.Witnesses;

/// <summary>Each group commits twice, so that a lost batch shows as an old offset or as none.</summary>
internal sealed class OffsetWitness(SimulationContext context, TopicPartition partition) : Witness(context, TopicName.ConsumerOffsets)
{
    private const long None = -1;
    private const long Earlier = 0;
    private const long Latest = 1;

    private readonly List<GroupClient> _groups = [];

    protected override int Questions => _groups.Count;

    public override async Task ChangeAsync()
    {
        var group = new GroupClient(Client, $"group-{_groups.Count}");
        await Client.FindLeaderAsync(partition.Topic, partition.Partition);
        await CommitAsync(group, Earlier);
        await CommitAsync(group, Latest);
        _groups.Add(group);
    }

    protected override async Task<bool> AskAsync(int question)
    {
        GroupClient group = _groups[question];
        (ErrorCode error, long offset) = await group.TryFetchAsync(partition.Topic, partition.Partition, isStable: false);
        if (!IsSuccess(error, $"OffsetFetch of {group.Group}"))
        {
            return false;
        }

        Require(offset == Latest || (IsLossAllowed && offset is (None or Earlier)), $"{group.Group} has committed offset {Latest} and gets {offset}");
        return true;
    }

    private async Task CommitAsync(GroupClient group, long offset)
    {
        while (!IsSuccess(await group.CommitAsync(partition.Topic, [(partition.Partition, offset)], "", -1), $"OffsetCommit of {group.Group}"))
        {
            await Application.PauseAsync();
        }
    }
}
