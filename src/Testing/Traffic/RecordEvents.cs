using Compat.Client.Admin;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Testing.Traffic.ClientEvent;

namespace Compat.Testing.Traffic;

/// <summary>Translates the requests about records and offsets into events.</summary>
internal sealed class RecordEvents(TopicNames names, Func<TopicPartition, long, bool> isDeleted)
{
    public IEnumerable<ClientEvent> OfRequest(IRequest request) => request switch
    {
        FetchRequest fetch => OfFetch(fetch),
        ProduceRequest produce =>
            from topic in produce.TopicData
            from part in topic.PartitionData
            select new Producing(ProducedBatch.Of(names.PartitionOf(topic.Name, topic.TopicId, part.Index), part.Records.Memory)),
        ListOffsetsRequest list =>
            from topic in list.Topics
            from part in topic.Partitions
            where part.Timestamp == OffsetRequests.Latest
            select new SeekingEnd(new TopicPartition(topic.Name, part.PartitionIndex)),
        _ => Commit.In(request, names).Select(commit => new Committing(commit)),
    };

    public IEnumerable<ClientEvent> OfResponse(IRequest request, IResponse? response) => response switch
    {
        ProduceResponse produced =>
            from topic in produced.Responses
            from part in topic.PartitionResponses
            where part.ErrorCode != ErrorCode.None
            select new ProduceFailed(names.PartitionOf(topic.Name, topic.TopicId, part.Index), part.ErrorCode),
        FetchResponse fetched => OfFetched(fetched),
        ShareFetchResponse { ErrorCode: ErrorCode.None } shared => OfShareFetch((ShareFetchRequest)request, shared),
        OffsetFetchResponse commits => OfOffsetFetch((OffsetFetchRequest)request, commits),
        ListOffsetsResponse listed => OfListOffsets((ListOffsetsRequest)request, listed),
        _ => [],
    };

    private static IEnumerable<ClientEvent> OfListOffsets(ListOffsetsRequest request, ListOffsetsResponse response)
    {
        bool isOfEnd = request.Topics.SelectMany(topic => topic.Partitions).All(part => part.Timestamp == OffsetRequests.Latest);
        return
            from topic in response.Topics
            from part in topic.Partitions
            where part.ErrorCode == ErrorCode.None
            select new OffsetListed(new TopicPartition(topic.Name, part.PartitionIndex), isOfEnd);
    }

    private IEnumerable<ClientEvent> OfFetch(FetchRequest fetch)
    {
        bool continuesSession = fetch.SessionEpoch > 0;
        IEnumerable<ClientEvent> stopped =
            from topic in fetch.ForgottenTopicsData
            from index in topic.Partitions
            select new FetchStopped(names.PartitionOf(topic.Topic, topic.TopicId, index));
        IEnumerable<Fetching> named =
            from topic in fetch.Topics
            from part in topic.Partitions
            let partition = names.PartitionOf(topic.Topic, topic.TopicId, part.Partition)
            where names.Exists(partition)
            select new Fetching(partition, part.FetchOffset)
            {
                IsDeleted = isDeleted(partition, part.FetchOffset),
                ContinuesSession = continuesSession,
            };
        IEnumerable<ClientEvent> events = stopped.Concat(named);
        return continuesSession ? events.Append(new FetchContinued()) : events;
    }

    private IEnumerable<ClientEvent> OfFetched(FetchResponse response) =>
        from topic in response.Responses
        from part in topic.Partitions
        where part.Records.Size > 0 || part.ErrorCode == ErrorCode.OffsetOutOfRange
        let partition = names.PartitionOf(topic.Topic, topic.TopicId, part.PartitionIndex)
        select part.Records.Size > 0 ? (ClientEvent)new Fetched(partition, part.HighWatermark) : new OutOfRange(partition);

    private IEnumerable<ClientEvent> OfShareFetch(ShareFetchRequest request, ShareFetchResponse response)
    {
        IEnumerable<ClientEvent> named =
            from topic in request.Topics
            from part in topic.Partitions
            select new ShareFetched(names.PartitionOf(null, topic.TopicId, part.PartitionIndex));
        IEnumerable<ClientEvent> acquired =
            from topic in response.Responses
            from part in topic.Partitions
            where part.ErrorCode == ErrorCode.None
            from records in part.AcquiredRecords
            select new Acquired(names.PartitionOf(null, topic.TopicId, part.PartitionIndex), records.FirstOffset, records.LastOffset + 1);
        return named.Concat(acquired);
    }

    private IEnumerable<ClientEvent> OfOffsetFetch(OffsetFetchRequest request, OffsetFetchResponse response)
    {
        IEnumerable<ClientEvent> ofOneGroup =
            GroupResponses.ToView(request.GroupId, response).Offsets.Select(offset => Found(request.GroupId, offset.Partition, offset.Offset));
        IEnumerable<ClientEvent> ofSeveralGroups =
            from each in response.Groups
            from topic in each.Topics
            from part in topic.Partitions
            where part.CommittedOffset >= 0
            select Found(each.GroupId, names.PartitionOf(topic.Name, topic.TopicId, part.PartitionIndex), part.CommittedOffset);
        return ofOneGroup.Concat(ofSeveralGroups);

        CommitFound Found(string group, TopicPartition partition, long offset) => new(group, partition, isDeleted(partition, offset));
    }
}
