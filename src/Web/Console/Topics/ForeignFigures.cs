using System.Globalization;
using Compat.Brokers.Peers;
using Compat.Client.Cluster;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Web.Console.Topics;

/// <summary>One other leader's figures by topic or partition, and sentences for what they lack.</summary>
internal sealed record LeaderFigures(List<(string Key, Figures Figures)> Rows, HashSet<string> Missing);

/// <summary>Measures the partitions that a foreign broker leads, from their offsets and sizes.</summary>
internal static class ForeignFigures
{
    public static async Task<LeaderFigures> ReadAsync(
        ForeignLeader leader, IEnumerable<TopicImage> topics, FigureKind kind, CancellationToken cancellation)
    {
        List<TopicPartition> partitions = [.. topics.SelectMany(leader.PartitionsOf)];
        Dictionary<TopicPartition, ForeignBounds> bounds;
        Dictionary<TopicPartition, long> sizes;
        try
        {
            bounds = await leader.ReadBoundsAsync(partitions, cancellation);
            sizes = await leader.ReadSizesAsync(partitions, cancellation);
        }
        catch (KafkaException e)
        {
            return new LeaderFigures([], [e.Message]);
        }

        var result = new LeaderFigures([], [$"Broker {leader.Id} has no console, so rates and times leave out its partitions."]);
        foreach ((TopicPartition partition, ForeignBounds log) in bounds)
        {
            if (log.Error != ErrorCode.None)
            {
                result.Missing.Add(leader.Explain(log.Error));
                continue;
            }

            var figures = new Figures
            {
                Partitions = 1,
                Records = log.End - log.Start,

                // Markers and compacted records have offsets too.
                IsEstimate = log.End > log.Start,
                Bytes = sizes.GetValueOrDefault(partition),
                Numbers = kind == FigureKind.Partitions ? [log.Start, log.Stable, log.End, log.End] : [],
            };
            string key = kind == FigureKind.Partitions ? partition.Partition.ToString(CultureInfo.InvariantCulture) : partition.Topic;
            result.Rows.Add((key, figures));
        }

        return result;
    }
}
