using Compat.Brokers.Transport;
using Compat.Platform.Processes;
using Compat.Wire;

namespace Compat.Testing.Traffic;

/// <summary>A group member, as its coordinator's connection shows it.</summary>
internal sealed record GroupReader(string Group, string Member, string Client, CancellationToken Closed);

/// <summary>
/// Tells whether group members know where to read their partitions. ListOffsets and Fetch name no group, so they count for the members
/// with their client id. It keeps 100,000 assignments, and forgets those of closed connections when it is full.
/// </summary>
internal sealed class ReaderPositions
{
    private const int Limit = 100_000;

    // Some clients ask for the start of the log first, and for its end right after that.
    private static readonly TimeSpan SecondLookup = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly Dictionary<TopicPartition, List<Assignment>> _assignments = [];

    // Clients that have started without asking for the end. After a rebalance they may ask nothing: librdkafka caches the log's start.
    private readonly HashSet<(string Group, string Client)> _selfStarters = [];
    private int _count;

    public bool HasPosition(string group, string member, TopicPartition partition)
    {
        lock (_lock)
        {
            return Of(partition).Exists(each => each.Reader.Group == group && each.Reader.Member == member && each.HasPosition);
        }
    }

    /// <summary>Notes that a member has given up all but some partitions.</summary>
    public void Keep(string group, string member, HashSet<TopicPartition> kept)
    {
        lock (_lock)
        {
            Remove((partition, reader) => reader.Group == group && reader.Member == member && !kept.Contains(partition));
        }
    }

    /// <summary>Notes a member's whole assignment. It has no position in the partitions that are new to it.</summary>
    public void Assign(GroupReader to, HashSet<TopicPartition> partitions)
    {
        lock (_lock)
        {
            Keep(to.Group, to.Member, partitions);
            Remove((partition, reader) => reader.Group == to.Group && reader.Member != to.Member && partitions.Contains(partition));
            if (_count + partitions.Count > Limit)
            {
                Remove((_, reader) => reader.Closed.IsCancellationRequested);
            }

            foreach (TopicPartition partition in partitions)
            {
                List<Assignment> assignments = Of(partition);
                if (_count < Limit && !assignments.Exists(each => each.Reader.Group == to.Group))
                {
                    assignments.Add(new Assignment(to));
                    _assignments[partition] = assignments;
                    _count++;
                }
            }
        }
    }

    /// <summary>Notes that a group has a committed offset to start from.</summary>
    public void OnCommitFound(string group, TopicPartition partition)
    {
        lock (_lock)
        {
            Of(partition).Find(each => each.Reader.Group == group)?.IsCertain = true;
        }
    }

    /// <summary>Notes an answer to ListOffsets. Members with one client id are ready when as many connections have had one.</summary>
    public void OnLookup(ConnectionInfo connection, string client, TopicPartition partition, bool isOfEnd)
    {
        lock (_lock)
        {
            List<Assignment> waiting = OfClient(partition, client).FindAll(each => each is { IsCertain: false, LookedUpAt: null });
            waiting.ForEach(each => each.Lookups.Add(connection));
            if (!waiting.Exists(each => each.Lookups.Count >= waiting.Count))
            {
                return;
            }

            foreach (Assignment assignment in waiting)
            {
                assignment.LookedUpAt = HostMachine.Time.GetTimestamp();
                assignment.IsCertain = isOfEnd;
                assignment.Lookups.Clear();
            }
        }
    }

    /// <summary>Notes a fetch. A connection's first one for a partition is the only sign of a member that stores its own offsets.</summary>
    public void OnFetch(string client, TopicPartition partition, bool isFirst)
    {
        lock (_lock)
        {
            List<Assignment> all = OfClient(partition, client);
            foreach (Assignment assignment in all.Where(each => !each.IsCertain))
            {
                (string, string) reader = (assignment.Reader.Group, client);
                assignment.IsCertain = (isFirst && all.Count == 1) || assignment.HasPosition || _selfStarters.Contains(reader);
                if ((assignment.IsCertain || (isFirst && assignment.LookedUpAt is not null)) && _selfStarters.Count < Limit)
                {
                    _selfStarters.Add(reader);
                }
            }
        }
    }

    private List<Assignment> Of(TopicPartition partition) => _assignments.GetValueOrDefault(partition) ?? [];

    /// <summary>A member with a closed connection is probably gone, so it counts only if there is no other.</summary>
    private List<Assignment> OfClient(TopicPartition partition, string client)
    {
        List<Assignment> all = Of(partition).FindAll(each => each.Reader.Client == client);
        List<Assignment> connected = all.FindAll(each => !each.Reader.Closed.IsCancellationRequested);
        return connected.Count > 0 ? connected : all;
    }

    private void Remove(Func<TopicPartition, GroupReader, bool> isOver)
    {
        foreach ((TopicPartition partition, List<Assignment> assignments) in _assignments)
        {
            _count -= assignments.RemoveAll(each => isOver(partition, each.Reader));
            if (assignments.Count == 0)
            {
                _assignments.Remove(partition);
            }
        }
    }

    private sealed class Assignment(GroupReader reader)
    {
        public GroupReader Reader => reader;

        public HashSet<ConnectionInfo> Lookups { get; } = [];

        public long? LookedUpAt { get; set; }

        public bool IsCertain { get; set; }

        public bool HasPosition => IsCertain || (LookedUpAt is { } time && HostMachine.Time.GetElapsedTime(time) > SecondLookup);
    }
}
