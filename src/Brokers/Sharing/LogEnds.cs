using Compat.Brokers.Cluster;
using Compat.Client.Admin;
using Compat.Client.Peers;
using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Sharing;

/// <summary>Finds the end offsets of partitions, locally or by a ListOffsets request to their leaders.</summary>
/// <param name="lookup">The partitions that this broker leads.</param>
/// <param name="brokers">The other brokers.</param>
/// <param name="requestTimeout">The timeout of each request.</param>
internal sealed class LogEnds(PartitionLookup lookup, BrokerChannels brokers, TimeSpan requestTimeout)
{
    private const short Version = 4;
    private const int Consumer = -1;

    /// <summary>The end offsets. A partition whose end cannot be found is omitted.</summary>
    public async Task<IReadOnlyDictionary<TopicPartition, long>> FindAsync(IEnumerable<(Uuid TopicId, int Partition)> partitions)
    {
        TopicsImage topics = lookup.Image.Topics;
        var ends = new Dictionary<TopicPartition, long>();
        var elsewhere = new Dictionary<int, List<TopicPartition>>();
        foreach ((Uuid topicId, int index) in partitions)
        {
            if (lookup.Find(topicId, index, out Partition? here) == ErrorCode.None)
            {
                // A new leader's high watermark may be below an end that clients have seen. It will reach the start of the leader's epoch.
                ends[here!.TopicPartition] = here.IsHighWatermarkStale ? here.LeaderStartOffset : here.Log.EndFor(FetchIsolation.HighWatermark);
            }
            else if (topics.TryGet(topicId, out TopicImage? topic) && topic.Partition(index) is { Leader: >= 0 } registration)
            {
                elsewhere.TryAdd(registration.Leader, []);
                elsewhere[registration.Leader].Add(new TopicPartition(topic.Name, index));
            }
        }

        List<Task<List<ListOffsetsResponse.ListOffsetsTopicResponse>>> asked = [];
        foreach ((int leader, List<TopicPartition> led) in elsewhere)
        {
            asked.Add(AskAsync(leader, led));
        }

        foreach (ListOffsetsResponse.ListOffsetsTopicResponse topic in (await Task.WhenAll(asked).ConfigureAwait(false)).SelectMany(answer => answer))
        {
            topic.Partitions.FindAll(each => each.ErrorCode == ErrorCode.None).ForEach(each => ends[new TopicPartition(topic.Name, each.PartitionIndex)] = each.Offset);
        }

        return ends;
    }

    private async Task<List<ListOffsetsResponse.ListOffsetsTopicResponse>> AskAsync(int brokerId, IEnumerable<TopicPartition> partitions)
    {
        using PeerResult<ListOffsetsResponse> answer = await brokers.SendAsync(brokerId, PeerRequest.From(ApiKey.ListOffsets, Version, requestTimeout, _ => new ListOffsetsRequest
        {
            ReplicaId = Consumer,
            Topics = OffsetRequests.ListOffsetsTopics(partitions, OffsetRequests.Latest, partition => partition),
        })).ConfigureAwait(false);
        return answer.IsAnswered ? answer.Response.Topics : [];
    }
}
