using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Common;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Consumer.Model;

/// <summary>Commits and fetches of the model's members.</summary>
internal static class ModelOffsets
{
    /// <summary>Commits; null when the answer is lost.</summary>
    public static ErrorCode? Commit(ConsumerModel model, string memberId, int epoch, string partition, long offset)
    {
        TopicPartition place = ConsumerScenario.Parse(partition);
        OffsetCommitResponse? response = model.Ask(GroupShard.CommitDecision, new GroupCall<OffsetCommitRequest>(
            new OffsetCommitRequest
            {
                GroupId = ConsumerModel.Group,
                MemberId = memberId,
                GenerationIdOrMemberEpoch = epoch,
                Topics =
                [
                    new OffsetCommitRequest.OffsetCommitRequestTopic
                    {
                        Name = place.Topic,
                        TopicId = ConsumerScenario.IdOf(place.Topic),
                        Partitions = [new() { PartitionIndex = place.Partition, CommittedOffset = offset }],
                    },
                ],
            },
            new GroupRequestContext(9, "c", "/127.0.0.1")));
        if (response is null)
        {
            // It counts or it does not; the next owner will see.
            model.Committed.Remove(partition);
        }

        return response?.Topics[0].Partitions[0].ErrorCode;
    }

    /// <summary>A member begins where the last owner was.</summary>
    public static void Fetched(ConsumerModel model, string partition)
    {
        TopicPartition place = ConsumerScenario.Parse(partition);
        OffsetFetchResponse.OffsetFetchResponseGroup? fetched = model.Ask(GroupShard.FetchDecision, new GroupShard.OffsetFetchCall(
            new OffsetFetchRequest.OffsetFetchRequestGroup
            {
                GroupId = ConsumerModel.Group,
                MemberEpoch = -1,
                Topics = [new OffsetFetchRequest.OffsetFetchRequestTopics { Name = place.Topic, PartitionIndexes = [place.Partition] }],
            },
            RequireStable: true));
        if (fetched is null)
        {
            return;
        }

        Assert.Equal(ErrorCode.None, fetched.ErrorCode);
        long offset = Math.Max(0, fetched.Topics[0].Partitions[0].CommittedOffset);
        if (model.Committed.TryGetValue(partition, out long committed))
        {
            Assert.True(offset == committed, $"{partition} was committed up to {committed}, and its next owner begins at {offset}");
        }

        model.Committed[partition] = offset;
    }
}
