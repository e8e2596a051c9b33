using Compat.Brokers.Hosting;
using Compat.Replication.Metadata;
using Compat.Web.Console.Problems;
using Compat.Wire;
using static Compat.Wire.Messages.CountBacklogsRequest;
using static Compat.Wire.Messages.CountBacklogsResponse;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>What some groups have yet to read, as the partitions' leaders count it.</summary>
internal sealed class GroupBacklogs
{
    /// <summary>Asks for a partition's start and end, without a count.</summary>
    private const long BeyondEnd = long.MaxValue;

    private readonly Dictionary<OffsetReport, Backlog> _afterOffsets;
    private readonly Dictionary<TopicPartition, Backlog> _partitions;
    private readonly Dictionary<string, int> _filledPartitions = [];

    public GroupBacklogs(Dictionary<OffsetReport, Backlog> afterOffsets, Dictionary<TopicPartition, Backlog> partitions)
    {
        _afterOffsets = afterOffsets;
        _partitions = partitions;
        foreach (TopicPartition partition in partitions.Keys.Where(HasRecords))
        {
            _filledPartitions[partition.Topic] = _filledPartitions.GetValueOrDefault(partition.Topic) + 1;
        }
    }

    /// <summary>The backlogs again for groups that may be in a crash loop, with even an old timestamp of the next record.</summary>
    private Dictionary<OffsetReport, Backlog> Dated { get; init; } = [];

    private HashSet<OffsetReport> Leaderless { get; init; } = [];

    public static async Task<GroupBacklogs> ReadAsync(ConsoleHost host, List<GroupReport> groups)
    {
        long nowMs = host.Time.GetUtcNow().ToUnixTimeMilliseconds();
        Dictionary<OffsetReport, BacklogPosition> offsets = [];
        Dictionary<OffsetReport, BacklogPosition> dated = [];
        HashSet<string> topics = [];
        HashSet<string> countedTopics = [];
        foreach (GroupReport group in groups)
        {
            bool mayLoop = group.Departures.Count >= CrashLoop.MinAttempts;
            topics.UnionWith(group.Topics);
            topics.UnionWith(group.Offsets.Select(stored => stored.Topic));
            topics.UnionWith(group.Members.SelectMany(member => member.Holds).Select(held => held.Topic));
            HashSet<string> formerTopics = mayLoop ? countedTopics : topics;
            formerTopics.UnionWith(group.Departures.SelectMany(departure => departure.Held).Select(held => held.Topic));

            // Beside an offset that may stall, the age of the other partitions' next records shows whether those keep up.
            bool hasOldOffset = group.Members.Count > 0 && group.Offsets.Exists(stored => nowMs - stored.MovedMs >= Stall.MinMs);
            long sinceOfMoving = hasOldOffset ? 0 : -1;
            foreach (OffsetReport stored in group.Offsets.Where(stored => stored.Offset >= 0))
            {
                bool mayStall = group.Members.Count > 0 && nowMs - stored.MovedMs >= Stall.MinMs;
                long sinceMs = mayLoop || mayStall ? stored.MovedMs : sinceOfMoving;
                offsets[stored] = new() { Topic = stored.Topic, Partition = stored.Partition, Offset = stored.Offset, SinceMs = sinceMs };
                if (mayLoop)
                {
                    dated[stored] = new() { Topic = stored.Topic, Partition = stored.Partition, Offset = stored.Offset, SinceMs = 0 };
                }
            }
        }

        Dictionary<TopicPartition, BacklogPosition> partitions = [];
        foreach (string name in topics.Union(countedTopics))
        {
            int count = host.Image.Topics.TryGet(name, out TopicImage? topic) ? topic.Partitions.Length : 0;
            long offset = countedTopics.Contains(name) ? 0 : BeyondEnd;
            for (int index = 0; index < count; index++)
            {
                partitions[new TopicPartition(name, index)] = new() { Topic = name, Partition = index, Offset = offset };
            }
        }

        HashSet<OffsetReport> leaderless =
            [.. offsets.Keys.Where(stored => !PollDeadline.HasLeader(host.Image, new TopicPartition(stored.Topic, stored.Partition)))];

        // A leader's budget for exact counts goes to the first positions.
        Dictionary<BacklogPosition, Backlog> counted =
            await host.View.CountBacklogsAsync([.. offsets.Values, .. partitions.Values, .. dated.Values]);
        return new GroupBacklogs(Resolve(offsets), Resolve(partitions)) { Dated = Resolve(dated), Leaderless = leaderless };

        Dictionary<TKey, Backlog> Resolve<TKey>(Dictionary<TKey, BacklogPosition> positions)
            where TKey : notnull =>
            positions.Where(each => counted.ContainsKey(each.Value)).ToDictionary(each => each.Key, each => counted[each.Value]);
    }

    /// <summary>Null if there is no offset, or the partition's leader did not answer.</summary>
    public Backlog? After(OffsetReport? stored) => stored is null ? null : _afterOffsets.GetValueOrDefault(stored);

    /// <summary>Whether the lag after an offset is known and current. The end of a replica without a leader may be outdated.</summary>
    public bool IsCurrent(OffsetReport stored) => After(stored) is not null && !Leaderless.Contains(stored);

    /// <summary>A partition's start and end. Its first record is known only if a group may be in a crash loop there.</summary>
    public Backlog? Of(TopicPartition partition) => _partitions.GetValueOrDefault(partition);

    /// <summary>The records that a group has yet to read in a partition; null if its offset or the end is unknown.</summary>
    public long? LagOf(OffsetReport? stored)
    {
        if (After(stored) is not { } backlog)
        {
            return null;
        }

        // A share group's finished offsets include markers and gaps, which the count has already left out.
        return Math.Clamp(backlog.End - stored!.Offset - stored.Finished, 0, backlog.Records);
    }

    /// <summary>How far the sum of a group's lags in a topic can be trusted.</summary>
    public LagAccuracy AccuracyOf(string topic, List<OffsetReport> offsets)
    {
        if (offsets.Exists(stored => After(stored) is { IsEstimate: true }))
        {
            return LagAccuracy.About;
        }

        int covered = offsets.Count(stored => HasRecords(new TopicPartition(topic, stored.Partition)));
        bool isPartial = covered < _filledPartitions.GetValueOrDefault(topic) || offsets.Exists(stored => After(stored) is null);
        return isPartial ? LagAccuracy.AtLeast : LagAccuracy.Exact;
    }

    private bool HasRecords(TopicPartition partition) => Of(partition) is { } log && log.End > log.Start;
}
