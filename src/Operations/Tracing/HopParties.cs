using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Operations.Tracing;

/// <summary>Finds who wrote the hops of a trace, and which groups read them. Brokers list only what the user may describe.</summary>
internal sealed class HopParties(KafkaClient client, SearchGaps gaps)
{
    private const int MaxGroupsPerHop = 20;
    private const string Passed = "passed";

    /// <summary>No broker stores the client of a record, so only a transactional id can name its writer.</summary>
    public async Task AddWritersAsync(List<Hop> hops, CancellationToken cancellation)
    {
        ILookup<long, Hop> byProducer = hops.Where(hop => hop.IsTransactional).ToLookup(hop => hop.ProducerId.GetValueOrDefault());
        if (byProducer.Count == 0)
        {
            return;
        }

        var request = new ListTransactionsRequest { ProducerIdFilters = [.. byProducer.Select(producer => producer.Key)] };
        try
        {
            Dictionary<int, ListTransactionsResponse> responses = await client.SendToAllAsync(client.Request(request), cancellation);
            foreach (var listed in responses.Values.SelectMany(response => response.TransactionStates))
            {
                foreach (Hop hop in byProducer[listed.ProducerId])
                {
                    hop.TransactionalId = listed.TransactionalId;
                }
            }
        }
        catch (KafkaException e) when (e.Error == ErrorCode.UnsupportedVersion)
        {
            // Kafka has this request since 3.0. The hops keep their producer ids.
        }
    }

    public async Task AddGroupsAsync(List<Hop> hops, CancellationToken cancellation)
    {
        List<GroupView> groups = await ReadGroupsAsync(cancellation);
        Describe(hops, groups, troubles: []);
        if (hops.Exists(hop => hop.Groups.Exists(group => group.State != Passed)))
        {
            Describe(hops, groups, await GroupTroubles.ReadAsync(client, cancellation));
        }
    }

    private static void Describe(List<Hop> hops, List<GroupView> groups, Dictionary<(string, TopicPartition), string> troubles)
    {
        foreach (IGrouping<TopicPartition, Hop> ofPartition in hops.GroupBy(hop => hop.Place.Partition))
        {
            List<GroupView> readers = groups.FindAll(group => Reads(group, ofPartition.Key));
            foreach (Hop hop in ofPartition)
            {
                IEnumerable<HopGroup> all = readers
                    .Select(group => Describe(group, hop.Place, troubles.GetValueOrDefault((group.Id, ofPartition.Key))));
                hop.Groups = [.. all.OrderBy(group => group.State == Passed).Take(MaxGroupsPerHop)];
                hop.GroupCount = readers.Count;
            }
        }
    }

    private static bool Reads(GroupView group, TopicPartition partition) =>
        group.Offsets.Any(offset => offset.Partition.Topic == partition.Topic && offset.Offset >= 0)
        || group.Members.Any(member => member.Assignment.Contains(partition));

    private static HopGroup Describe(GroupView group, RecordPlace place, string? trouble)
    {
        long? offset = group.Offsets.FirstOrDefault(each => each.Partition == place.Partition && each.Offset >= 0)?.Offset;
        (string state, string facts) = offset switch
        {
            _ when offset > place.Offset => (Passed, "has passed it."),
            null => (trouble is null ? "unknown" : "stuck", "has committed nothing in this partition."),

            // A share group finishes records in any order, and reports only its first unfinished one.
            _ when offset < place.Offset && group.Type == GroupView.Share => ("unknown", $"may have finished it, but not offset {offset}."),
            _ when trouble is not null => ("stuck", $"is stuck at offset {offset}."),
            _ => ("before", $"has not passed it, and is at offset {offset}."),
        };
        string message = $"Group {group.Id} {facts}";
        if (state != Passed && group.Members.Count == 0)
        {
            message += " It has no members.";
        }

        if (state != Passed && trouble is not null)
        {
            message += $" The broker reports: {trouble}";
        }

        return new HopGroup(group.Id, state, offset, group.Members.Count, message);
    }

    private async Task<List<GroupView>> ReadGroupsAsync(CancellationToken cancellation)
    {
        // These requests go on after a cancellation, and must not add gaps then.
        List<int> silent = [];
        List<GroupView> groups = await client.ListGroupViewsAsync((broker, _) => silent.Add(broker)).WaitAsync(cancellation);
        groups = await client.DescribeGroupsAsync(groups).WaitAsync(cancellation);
        groups = await client.WithOffsetsAsync(groups).WaitAsync(cancellation);
        silent.ForEach(broker => gaps.Add($"the groups of broker {broker} cannot be read"));
        foreach (GroupView group in groups.Where(group => group.Error is not (ErrorCode.None or ErrorCode.GroupIdNotFound)))
        {
            gaps.Add($"group {group.Id} cannot be read: {group.Error.Message()}");
        }

        return groups.FindAll(group => group.Error == ErrorCode.None);
    }
}
