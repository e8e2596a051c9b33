using Compat.Checking.Histories;
using Compat.Client.Admin;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Checking.Traffic;

/// <summary>What the application has fetched from the input topic. It is thread-safe.</summary>
internal sealed class FetchLedger(string inputTopic, TopicNames names, CommitLedger commits, Timeline timeline)
{
    private readonly Lock _lock = new();

    // An incremental fetch names only the partitions whose positions have changed.
    private readonly Dictionary<int, long> _positions = [];
    private readonly Dictionary<int, long> _fetchedEnds = [];
    private readonly HashSet<int> _askedForEnd = [];
    private readonly Dictionary<int, long> _startOffsets = [];
    private readonly HashSet<OffsetRange> _skipped = [];

    /// <summary>The number of input partitions that the current instance reads.</summary>
    public int Partitions
    {
        get
        {
            lock (_lock)
            {
                return _positions.Count;
            }
        }
    }

    public bool HasFetched(Input input)
    {
        lock (_lock)
        {
            return _fetchedEnds.GetValueOrDefault(input.Partition) > input.Offset;
        }
    }

    /// <summary>Whether the application has jumped over an input to the end of the partition, and has never fetched it.</summary>
    public bool HasSkipped(Input input)
    {
        lock (_lock)
        {
            return _skipped.Any(range => range.Contains(input));
        }
    }

    /// <summary>Where the first instance began to read each partition.</summary>
    public Dictionary<int, long> StartOffsets()
    {
        lock (_lock)
        {
            return new(_startOffsets);
        }
    }

    public void ForgetInstance()
    {
        lock (_lock)
        {
            _positions.Clear();
            _askedForEnd.Clear();
        }
    }

    public void OnRequest(IRequest request)
    {
        lock (_lock)
        {
            if (request is ListOffsetsRequest list)
            {
                _askedForEnd.UnionWith(list.Topics.Where(topic => topic.Name == inputTopic).SelectMany(topic => topic.Partitions)
                    .Where(part => part.Timestamp == OffsetRequests.Latest).Select(part => part.PartitionIndex));
            }
            else if (request is FetchRequest fetch)
            {
                // A request may name a topic several times.
                fetch.Topics.FindAll(topic => names.Of(topic.Topic, topic.TopicId) == inputTopic)
                    .ForEach(topic => topic.Partitions.ForEach(Move));
            }
        }
    }

    public void OnResponse(IRequest request, IResponse? response)
    {
        lock (_lock)
        {
            if (response is FetchResponse fetch)
            {
                fetch.Responses.FindAll(topic => names.Of(topic.Topic, topic.TopicId) == inputTopic)
                    .ForEach(topic => topic.Partitions.ForEach(OnFetched));
            }
            else if (response is ShareFetchResponse { ErrorCode: ErrorCode.None } share && request is ShareFetchRequest asked)
            {
                // A share partition has its start offset only after its first fetch.
                asked.Topics.FindAll(topic => names.Of(topic.TopicId) == inputTopic)
                    .ForEach(topic => topic.Partitions.ForEach(part => _positions.TryAdd(part.PartitionIndex, 0)));
                share.Responses.FindAll(topic => names.Of(topic.TopicId) == inputTopic)
                    .ForEach(topic => topic.Partitions.ForEach(OnAcquired));
            }
        }
    }

    private void Move(FetchRequest.FetchPartition part)
    {
        var partition = new TopicPartition(inputTopic, part.Partition);
        long offset = part.FetchOffset;
        bool isFirst = !_positions.ContainsKey(part.Partition);
        bool isJump = isFirst || offset > _fetchedEnds.GetValueOrDefault(part.Partition);
        var passed = new OffsetRange(part.Partition, 0, offset);
        _positions[part.Partition] = offset;
        _startOffsets.TryAdd(part.Partition, offset);
        long committed = commits.OffsetOf(partition);
        if (_askedForEnd.Remove(part.Partition) && isJump && offset > committed)
        {
            _skipped.Add(passed with { From = _fetchedEnds.GetValueOrDefault(part.Partition) });
            timeline.Add(StepKind.Reset, $"The application went to the end of {partition} at {offset}.", passed with { From = committed });
        }
        else if (isFirst && offset > 0)
        {
            timeline.Add(StepKind.Fetch, $"The application continued {partition} at offset {offset}.", passed);
        }
    }

    private void OnFetched(FetchResponse.PartitionData data)
    {
        if (data.Records.Size > 0 && _positions.TryGetValue(data.PartitionIndex, out long position))
        {
            // The records are still in their segments. The few inputs fit into one response.
            Add(new OffsetRange(data.PartitionIndex, position, data.HighWatermark));
        }
    }

    private void OnAcquired(ShareFetchResponse.PartitionData data)
    {
        if (data.ErrorCode == ErrorCode.None)
        {
            data.AcquiredRecords.ForEach(records => Add(new OffsetRange(data.PartitionIndex, records.FirstOffset, records.LastOffset + 1)));
        }
    }

    private void Add(OffsetRange range)
    {
        _skipped.RemoveWhere(skipped => skipped.Partition == range.Partition && range.From < skipped.To);
        _fetchedEnds[range.Partition] = Math.Max(range.To, _fetchedEnds.GetValueOrDefault(range.Partition));
        timeline.Add(StepKind.Fetch, $"The application fetched {range} of {inputTopic}-{range.Partition}.", range);
    }
}
