using Compat.Log.Saving;
using Compat.Operations.States;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Seeding.Saving;

/// <summary>The types and members that a start will find in the logs of <c>__consumer_offsets</c>.</summary>
internal sealed class StoredGroups
{
    private readonly ILookup<string, Kind> _kinds;

    public StoredGroups(IEnumerable<FrozenLog> logs)
    {
        Dictionary<string, (string Group, Kind Kind)> live = [];
        foreach (RecordBatch batch in logs.SelectMany(log => log.Batches()).Where(batch => !batch.IsControl))
        {
            foreach (Record record in batch.Records())
            {
                Replay(record, live);
            }
        }

        _kinds = live.Values.ToLookup(entry => entry.Group, entry => entry.Kind);
    }

    // The record types of Kafka's group coordinator.
    private enum Kind
    {
        Offset = 1,
        ClassicMembers = 2,
        ConsumerGroup = 3,
        ConsumerMember = 5,
        ShareMember = 10,
        ShareGroup = 11,
        StreamsGroup = 17,
        StreamsMember = 19,
    }

    /// <summary>Whether the group has members or another type, so that its coordinator refuses new positions.</summary>
    public bool Refuses(SavedGroup group) => _kinds[group.Id].Any(kind => kind switch
    {
        Kind.Offset or Kind.ConsumerGroup or Kind.StreamsGroup => group.IsShareGroup,
        Kind.ShareGroup => !group.IsShareGroup,
        _ => true,
    });

    private static void Replay(in Record record, Dictionary<string, (string Group, Kind Kind)> live)
    {
        var key = new WireReader(record.Key.ToArray());
        var kind = (Kind)key.ReadInt16();
        if (!Enum.IsDefined(kind))
        {
            return;
        }

        string identity = Convert.ToBase64String(record.Key);
        if (record.IsValueNull || (kind == Kind.ClassicMembers && CoordinatorState.ValueOf<GroupMetadataValue>(record)!.Members.Count == 0))
        {
            live.Remove(identity);
            return;
        }

        // All these keys begin with the group id.
        live[identity] = (GroupMetadataKey.Read(ref key, 0).Group, kind);
    }
}
