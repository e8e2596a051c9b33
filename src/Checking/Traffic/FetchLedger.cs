using Compat.Checking.Histories;
using Compat.Testing.Traffic;
using Compat.Wire;

namespace Compat.Checking.Traffic;

/// <summary>What the application has fetched from the input topic. It is thread-safe.</summary>
internal sealed class FetchLedger(string inputTopic, CommitLedger commits, Timeline timeline)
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

    public void Apply(List<ClientEvent> events)
    {
        lock (_lock)
        {
            events.ForEach(Apply);
        }
    }

    private void Apply(ClientEvent happened)
    {
        switch (happened)
        {
            case ClientEvent.SeekingEnd(var partition) when partition.Topic == inputTopic:
                _askedForEnd.Add(partition.Partition);
                break;
            case ClientEvent.Fetching(var partition, var offset) when partition.Topic == inputTopic:
                Move(partition, offset);
                break;
            case ClientEvent.Fetched(var partition, var highWatermark)
                when partition.Topic == inputTopic && _positions.TryGetValue(partition.Partition, out long position):
                // The records are still in their segments. The few inputs fit into one response.
                Add(new OffsetRange(partition.Partition, position, highWatermark));
                break;
            case ClientEvent.ShareFetched(var partition) when partition.Topic == inputTopic:
                _positions.TryAdd(partition.Partition, 0);
                break;
            case ClientEvent.Acquired acquired when acquired.Partition.Topic == inputTopic:
                Add(new OffsetRange(acquired.Partition.Partition, acquired.From, acquired.To));
                break;
        }
    }

    private void Move(TopicPartition partition, long offset)
    {
        int index = partition.Partition;
        bool isFirst = !_positions.ContainsKey(index);
        bool isJump = isFirst || offset > _fetchedEnds.GetValueOrDefault(index);
        var passed = new OffsetRange(index, 0, offset);
        _positions[index] = offset;
        _startOffsets.TryAdd(index, offset);
        long committed = commits.OffsetOf(partition);
        if (_askedForEnd.Remove(index) && isJump && offset > committed)
        {
            _skipped.Add(passed with { From = _fetchedEnds.GetValueOrDefault(index) });
            timeline.Add(StepKind.Reset, $"The application went to the end of {partition} at {offset}.", passed with { From = committed });
        }
        else if (isFirst && offset > 0)
        {
            timeline.Add(StepKind.Fetch, $"The application continued {partition} at offset {offset}.", passed);
        }
    }

    private void Add(OffsetRange range)
    {
        _skipped.RemoveWhere(skipped => skipped.Partition == range.Partition && range.From < skipped.To);
        _fetchedEnds[range.Partition] = Math.Max(range.To, _fetchedEnds.GetValueOrDefault(range.Partition));
        timeline.Add(StepKind.Fetch, $"The application fetched {range} of {inputTopic}-{range.Partition}.", range, isDelivery: true);
    }
}
