namespace Compat.Sequences.Tests;

/// <summary>One process of a group's member, with either group protocol.</summary>
internal sealed class SequenceMember
{
    private int _formerEpoch;

    public required string Name { get; init; }

    public required bool IsClassic { get; init; }

    public required string? Instance { get; init; }

    public required int JoinVersion { get; init; }

    public required string[] Assignors { get; init; }

    /// <summary>Each letter is a topic.</summary>
    public required string Topics { get; set; }

    public string Id { get; set; } = "";

    public int Epoch { get; private set; }

    public (Uuid Topic, int Partition)[] Assigned { get; set; } = [];

    public (Uuid Topic, int Partition)[] Owned { get; set; } = [];

    public bool HasSentHeartbeat { get; set; }

    /// <summary>What the last heartbeat told the coordinator; null if the next one must have all fields.</summary>
    public (string Topics, (Uuid Topic, int Partition)[] Owned)? Told { get; set; }

    /// <summary>The JoinGroup or SyncGroup request that has no response yet.</summary>
    public ApiKey? Awaits { get; set; }

    public JoinGroupResponse? Joined { get; set; }

    public bool IsSynced { get; set; }

    public int EpochToSend(bool stale) => stale && _formerEpoch != 0 ? _formerEpoch : Epoch;

    public void Enter(int epoch)
    {
        if (epoch != Epoch)
        {
            _formerEpoch = Epoch;
            Epoch = epoch;
        }
    }

    public void Reset()
    {
        Epoch = 0;
        _formerEpoch = 0;
        Owned = [];
        Assigned = [];
        HasSentHeartbeat = false;
        Told = null;
        Joined = null;
    }

    /// <summary>A classic member joins again after an error, and without its id if the coordinator does not know that.</summary>
    public void ReactTo(ErrorCode error)
    {
        if (error != ErrorCode.None)
        {
            Joined = null;
        }

        if (error is ErrorCode.UnknownMemberId or ErrorCode.FencedInstanceId or ErrorCode.FencedMemberEpoch or ErrorCode.GroupIdNotFound)
        {
            Reset();
            Id = "";
        }
    }
}
