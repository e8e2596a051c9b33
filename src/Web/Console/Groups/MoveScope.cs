using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Operations.Offsets;
using Compat.Web.Console.Api;
using Compat.Wire;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>The partitions of an offset move, ordered, and the options that select them in Kafka's tool.</summary>
internal sealed record MoveScope(List<TopicPartition> Partitions, List<string> Options)
{
    /// <summary>The partitions of the group's topics that a move of all topics leaves out, because they have no offset.</summary>
    public List<TopicPartition> Omitted { get; private init; } = [];

    /// <summary>The partitions that the request names, or else those in which the group has an offset.</summary>
    public static async Task<MoveScope> SelectAsync(ConsoleCall call, MoveRequest request, GroupReport group)
    {
        SortedSet<string> topics = new(StringComparer.Ordinal);
        foreach (string? topic in request.Topics ?? [])
        {
            topics.Add(topic ?? throw ConsoleException.BadRequest("topics must be an array of names."));
        }

        SortedSet<int> indexes = [];
        foreach (RequestNumber index in request.Partitions ?? [])
        {
            indexes.Add((int)ConsoleCall.ParseNumber("A partition", index.Text ?? "", 0, int.MaxValue));
        }

        if (indexes.Count > 0 && topics.Count != 1)
        {
            throw ConsoleException.BadRequest("partitions needs exactly one name in topics.");
        }

        return topics.Count > 0 ? SelectNamed(call, group, topics, indexes) : await SelectCommittedAsync(call, group);
    }

    private static MoveScope SelectNamed(ConsoleCall call, GroupReport group, SortedSet<string> topics, SortedSet<int> indexes)
    {
        var scope = new MoveScope([], []);
        foreach (string topic in topics)
        {
            int count = call.Topic(AclOperation.Read, topic).Partitions.Length;
            if (indexes.Any(index => index >= count))
            {
                throw ConsoleException.Of(
                    ErrorCode.UnknownTopicOrPartition, $"The topic {ConsoleException.Quote(topic)} has the partitions 0 to {count - 1}.");
            }

            IEnumerable<int> selected = indexes.Count == 0 ? Enumerable.Range(0, count) : indexes;
            scope.Partitions.AddRange(selected.Select(index => new TopicPartition(topic, index)));
            scope.Options.Add(group.Type == GroupView.Streams ? "--input-topic" : "--topic");
            scope.Options.Add(indexes.Count == 0 ? topic : $"{topic}:{string.Join(',', indexes)}");
        }

        return scope;
    }

    private static async Task<MoveScope> SelectCommittedAsync(ConsoleCall call, GroupReport group)
    {
        // Repartition topics are purged, and what they held comes again from the inputs.
        bool isStreams = group.Type == GroupView.Streams;
        HashSet<string> internals = isStreams ? await FindInternalTopicsAsync(call, group) : [];
        List<TopicPartition> partitions = group.Offsets
            .Select(offset => new TopicPartition(offset.Topic, offset.Partition))
            .Where(each => call.Image.Topics.Partition(each) is not null && !internals.Contains(each.Topic))
            .Where(each => call.Caller.MayTopic(AclOperation.Describe, each.Topic))
            .Sorted();
        if (partitions.Count == 0)
        {
            throw ConsoleException.Conflict(
                """The group has no offsets yet. Name the topics to set them for, as in {"topics":["orders"]}.""");
        }

        foreach (string topic in partitions.Select(each => each.Topic).Distinct())
        {
            call.Caller.DemandTopic(AclOperation.Read, topic);
        }

        IEnumerable<TopicPartition> all =
            from topic in partitions.Select(each => each.Topic).Distinct()
            from index in Enumerable.Range(0, call.Topic(AclOperation.Read, topic).Partitions.Length)
            select new TopicPartition(topic, index);
        return new MoveScope(partitions, [isStreams ? "--all-input-topics" : "--all-topics"]) { Omitted = [.. all.Except(partitions)] };
    }

    private static async Task<HashSet<string>> FindInternalTopicsAsync(ConsoleCall call, GroupReport group)
    {
        GroupView described = (await call.Client.DescribeGroupsAsync([GroupView.Named(group.Id, GroupView.Streams)]))[0];
        if (described.Error == ErrorCode.TopicAuthorizationFailed)
        {
            // The topology is hidden from a user who may not describe all of its topics, so only the names remain.
            return [.. group.Offsets.Select(offset => offset.Topic).Where(topic => StreamsTopics.IsInternal(group.Id, topic))];
        }

        KafkaException.ThrowIfError(described.Error, "The group's topology cannot be read", described.ErrorMessage);
        return [.. StreamsTopics.InternalOf(described)];
    }
}
