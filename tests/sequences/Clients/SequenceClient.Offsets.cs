namespace Compat.Sequences.Tests;

internal abstract partial class SequenceClient
{
    /// <summary>The group's offsets: all, or those of named partitions.</summary>
    [Step("committed", IsQuery = true)]
    public async Task<object?> CommittedAsync(int version = 8, bool stable = false, bool named = false, string? memberId = null, int memberEpoch = -1)
    {
        List<string>? topics = named || version < 2 ? ["a", "b"] : null;
        OffsetFetchRequest request = new() { RequireStable = stable };
        if (version < 8)
        {
            request.GroupId = Group;
            request.Topics = topics?.ConvertAll(topic => new OffsetFetchRequest.OffsetFetchRequestTopic { Name = Prefix + topic, PartitionIndexes = [0, 1, 2] });
        }
        else
        {
            var withIds = topics?.ConvertAll(topic => new OffsetFetchRequest.OffsetFetchRequestTopics { Name = Prefix + topic, TopicId = IdOf(topic), PartitionIndexes = [0, 1, 2] });
            request.Groups = [new() { GroupId = Group, MemberId = memberId, MemberEpoch = memberEpoch, Topics = withIds }];
        }

        var response = await AskAsync(request, version);
        Dictionary<string, object> answer = new() { ["error"] = version < 8 ? response.ErrorCode : response.Groups[0].ErrorCode };
        foreach (var topic in response.Topics)
        {
            topic.Partitions.ForEach(part => Add(TopicOf(topic.Name), part.PartitionIndex, part.ErrorCode, part.CommittedOffset, part.Metadata));
        }

        foreach (var topic in response.Groups.SelectMany(group => group.Topics))
        {
            topic.Partitions.ForEach(part => Add(TopicOf(topic.Name, topic.TopicId), part.PartitionIndex, part.ErrorCode, part.CommittedOffset, part.Metadata));
        }

        return answer;

        void Add(string topic, int partition, ErrorCode error, long offset, string? metadata) =>
            answer[$"{topic}{partition}"] = error == ErrorCode.None ? new object?[] { offset, metadata } : error;
    }

    [Step("delete_group")]
    public async Task<object?> DeleteGroupAsync() => (await AskAsync(new DeleteGroupsRequest { GroupsNames = [Group] }, 2)).Results[0].ErrorCode;

    [Step("delete_offset")]
    public async Task<object?> DeleteOffsetAsync(string topic, int partition)
    {
        OffsetDeleteRequest request = new() { GroupId = Group, Topics = [new() { Name = Prefix + topic, Partitions = [new() { PartitionIndex = partition }] }] };
        return (await AskAsync(request, 0)).Errors();
    }

    protected OffsetCommitRequest NewCommit(string topic, int partition, long offset, string? metadata = "") => new()
    {
        GroupId = Group,
        Topics = [new() { Name = Prefix + topic, TopicId = IdOf(topic), Partitions = [new() { PartitionIndex = partition, CommittedOffset = offset, CommittedMetadata = metadata }] }],
    };

    protected TxnOffsetCommitRequest NewCommit(ProducerSession session, string topic, int partition, long offset, string? metadata = "") => new()
    {
        TransactionalId = session.TransactionalId!,
        ProducerId = session.Id,
        ProducerEpoch = session.Epoch,
        GroupId = Group,
        Topics = [new() { Name = Prefix + topic, TopicId = IdOf(topic), Partitions = [new() { PartitionIndex = partition, CommittedOffset = offset, CommittedMetadata = metadata }] }],
    };
}
