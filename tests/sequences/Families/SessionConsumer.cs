namespace Compat.Sequences.Tests;

internal sealed record FetchPosition(Uuid TopicId, long Offset, int MaxBytes);

/// <summary>A consumer's side of an incremental fetch session.</summary>
internal sealed class SessionConsumer(string prefix, int version, sbyte isolation)
{
    private const int FirstVersionWithTopicIds = 13;

    // The positions as the broker's session has them.
    private OrderedDictionary<TopicPartition, FetchPosition> _sent = [];

    public int Version => version;

    public sbyte Isolation => isolation;

    public int SessionId { get; set; }

    public int Epoch { get; set; }

    public OrderedDictionary<TopicPartition, FetchPosition> Wanted { get; } = [];

    public Dictionary<string, (long Start, long Stable, long End)> Known { get; } = [];

    public FetchRequest NextRequest(int maxBytes = SequenceClient.Megabyte, int waitMs = 0)
    {
        if (Epoch == 0)
        {
            _sent.Clear();
        }

        FetchRequest request = new() { MaxWaitMs = waitMs, MinBytes = 1, MaxBytes = maxBytes, IsolationLevel = isolation, SessionId = SessionId, SessionEpoch = Epoch };
        foreach ((TopicPartition place, FetchPosition position) in Wanted.Where(each => _sent.GetValueOrDefault(each.Key) != each.Value))
        {
            // Only neighbours share a topic's entry, because the order decides which partitions fit into the response.
            if (request.Topics.LastOrDefault()?.TopicId != position.TopicId)
            {
                request.Topics.Add(new() { Topic = prefix + place.Topic, TopicId = position.TopicId });
            }

            request.Topics[^1].Partitions.Add(new() { Partition = place.Partition, FetchOffset = position.Offset, PartitionMaxBytes = position.MaxBytes });
        }

        foreach ((TopicPartition place, FetchPosition position) in _sent.Where(each => IsForgotten(each.Key, each.Value.TopicId)))
        {
            if (request.ForgottenTopicsData.LastOrDefault()?.TopicId != position.TopicId)
            {
                request.ForgottenTopicsData.Add(new() { Topic = prefix + place.Topic, TopicId = position.TopicId });
            }

            request.ForgottenTopicsData[^1].Partitions.Add(place.Partition);
        }

        _sent = new(Wanted);
        return request;
    }

    private bool IsForgotten(TopicPartition place, Uuid topicId) =>
        !Wanted.TryGetValue(place, out FetchPosition? wanted) || (version >= FirstVersionWithTopicIds && wanted.TopicId != topicId);
}
