using System.Buffers;

namespace Compat.Sequences.Tests;

internal sealed partial class GroupSteps
{
    private const string ProtocolType = "consumer";

    private static byte[] Encode(IWireMessage message)
    {
        const short Version = 1;
        ArrayBufferWriter<byte> buffer = new();
        WireWriter writer = new(buffer);
        writer.WriteInt16(Version);
        message.Write(ref writer, Version);
        writer.Flush();
        return buffer.WrittenSpan.ToArray();
    }

    private async Task<Dictionary<string, object>> AdvanceClassicAsync(SequenceMember member, bool lost, bool busy)
    {
        if ((busy && member.Epoch != 0) || (member is { Joined: not null, IsSynced: true } && !lost))
        {
            HeartbeatRequest heartbeat = new() { GroupId = Group, MemberId = member.Id, GroupInstanceId = member.Instance, GenerationId = member.Epoch };
            var response = await AskAsync(heartbeat, member.JoinVersion > 2 ? 4 : 1);
            member.ReactTo(response.ErrorCode);
            return new() { ["request"] = "Heartbeat", ["error"] = response.ErrorCode };
        }

        await AwaitCoordinatorAsync(member.Name);
        if (member.Joined is { } joined && !lost)
        {
            member.Awaits = ApiKey.SyncGroup;
            await ConnectionOf(member.Name).SendAsync(NewSync(member, joined), Math.Min(member.JoinVersion - 2, 5));
        }
        else
        {
            member.Awaits = ApiKey.JoinGroup;
            member.Joined = null;
            await ConnectionOf(member.Name).SendAsync(NewJoin(member), member.JoinVersion);
        }

        return new() { ["request"] = $"{member.Awaits}" };
    }

    private async Task<string[]> LeaveClassicAsync(SequenceMember member)
    {
        var response = member.JoinVersion > 2
            ? await AskAsync(new LeaveGroupRequest { GroupId = Group, Members = [new() { MemberId = member.Id, GroupInstanceId = member.Instance }] }, 5)
            : await AskAsync(new LeaveGroupRequest { GroupId = Group, MemberId = member.Id }, 1);
        Disconnect(member.Name);
        member.Id = "";
        member.Awaits = null;
        return response.Errors();
    }

    private JoinGroupRequest NewJoin(SequenceMember member)
    {
        byte[] subscription = Encode(new ConsumerProtocolSubscription { Topics = SubscriptionOf(member) });
        return new()
        {
            GroupId = Group,
            MemberId = member.Id,
            GroupInstanceId = member.Instance,
            SessionTimeoutMs = ForeverMs,
            RebalanceTimeoutMs = ForeverMs,
            ProtocolType = ProtocolType,
            Protocols = [.. member.Assignors.Select(name => new JoinGroupRequest.JoinGroupRequestProtocol { Name = name, Metadata = subscription })],
        };
    }

    private SyncGroupRequest NewSync(SequenceMember member, JoinGroupResponse joined) => new()
    {
        GroupId = Group,
        MemberId = member.Id,
        GroupInstanceId = member.Instance,
        GenerationId = member.Epoch,
        ProtocolType = ProtocolType,
        ProtocolName = joined.ProtocolName,
        Assignments = joined.SkipAssignment ? [] : Assign(joined),
    };

    /// <summary>The leader deals each topic's partitions to its subscribers.</summary>
    private List<SyncGroupRequest.SyncGroupRequestAssignment> Assign(JoinGroupResponse joined)
    {
        var members = joined.Members.OrderBy(member => NameOf(member.GroupInstanceId, member.MemberId), StringComparer.Ordinal).ToList();
        var assignments = members.ToDictionary(member => member.MemberId, _ => new ConsumerProtocolAssignment());
        foreach ((string topic, int count) in PartitionCounts)
        {
            var readers = members.FindAll(member => ConsumerProtocolBytes.Subscribed(member.Metadata)?.Contains(Prefix + topic) == true);
            foreach (var share in Enumerable.Range(0, readers.Count == 0 ? 0 : count).GroupBy(partition => readers[partition % readers.Count].MemberId))
            {
                assignments[share.Key].AssignedPartitions.Add(new() { Topic = Prefix + topic, Partitions = [.. share] });
            }
        }

        return [.. assignments.Select(each => new SyncGroupRequest.SyncGroupRequestAssignment { MemberId = each.Key, Assignment = Encode(each.Value) })];
    }

    private string[] ReadAssignment(ReadOnlyMemory<byte> bytes)
    {
        Assert.True(bytes.IsEmpty || ConsumerProtocolBytes.Read<ConsumerProtocolAssignment>(bytes, out _) is not null, "The assignment is malformed.");
        return ConsumerProtocolBytes.Assigned(bytes).Select(each => $"{TopicOf(each.Topic)}{each.Partition}").Sorted();
    }

    /// <summary>Sends a request without effect, which passes through the coordinator behind the earlier ones.</summary>
    private async Task AwaitCoordinatorAsync(string owner = "") => await AskAsync(new LeaveGroupRequest { GroupId = Prefix + "none", MemberId = "none" }, 1, owner);

    /// <summary>Adds the JoinGroup and SyncGroup responses that the step has released.</summary>
    private async Task<object?> WithResponsesAsync(Dictionary<string, object> answer)
    {
        List<(SequenceMember Member, JoinGroupResponse Response)> joins = [];
        foreach (SequenceMember member in _members.Values.Where(each => each.Awaits is not null))
        {
            if (!await IsAnsweredAsync(member))
            {
                continue;
            }

            if (member.Awaits == ApiKey.JoinGroup)
            {
                joins.Add((member, await ReceiveJoinAsync(member)));
            }
            else
            {
                answer[member.Name] = await ReceiveSyncAsync(member);
            }

            member.Awaits = null;
        }

        // The leader's answer names the other members, whose ids are known only now.
        foreach ((SequenceMember member, JoinGroupResponse response) in joins)
        {
            answer[member.Name] = CompleteJoin(member, response);
        }

        return answer;
    }

    private async Task<bool> IsAnsweredAsync(SequenceMember member)
    {
        SequenceConnection connection = ConnectionOf(member.Name);
        (int rounds, int roundMs, int dueMs) = IsPatient ? (4, 100, 20_000) : (2, 15, 2_000);
        for (int round = 0; round < rounds && !await connection.HasResponseAsync(roundMs); round++)
        {
            await AwaitCoordinatorAsync();
        }

        return await connection.HasResponseAsync(Expected.Answer.Has(member.Name) ? dueMs : 0);
    }

    private async Task<object> ReceiveSyncAsync(SequenceMember member)
    {
        var response = await ConnectionOf(member.Name).ReceiveAsync<SyncGroupResponse>();
        member.ReactTo(response.ErrorCode);
        member.IsSynced = response.ErrorCode == ErrorCode.None;
        return member.IsSynced ? new { Assigned = ReadAssignment(response.Assignment) } : new { Error = response.ErrorCode };
    }

    private async Task<JoinGroupResponse> ReceiveJoinAsync(SequenceMember member)
    {
        var response = await ConnectionOf(member.Name).ReceiveAsync<JoinGroupResponse>();
        if (response.ErrorCode is ErrorCode.None or ErrorCode.MemberIdRequired)
        {
            member.Id = response.MemberId;
            _namesById[member.Id] = member.Instance ?? member.Name;
        }

        return response;
    }

    private object CompleteJoin(SequenceMember member, JoinGroupResponse response)
    {
        member.ReactTo(response.ErrorCode);
        if (response.ErrorCode != ErrorCode.None)
        {
            return new { Error = response.ErrorCode };
        }

        bool isNewGeneration = response.GenerationId != member.Epoch;
        member.Joined = response;
        member.IsSynced = false;
        member.Enter(response.GenerationId);
        return new
        {
            NewGeneration = isNewGeneration,
            Assignor = response.ProtocolName,
            Leads = response.Leader == member.Id,
            Skips = member.JoinVersion >= 9 ? response.SkipAssignment : (bool?)null,
            Members = response.Members.Select(each => NameOf(each.GroupInstanceId, each.MemberId)).Sorted(),
        };
    }
}
