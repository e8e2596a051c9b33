using Compat.Checking.Setup;
using Compat.Client.Producing;
using Compat.Operations.Records;

namespace Compat.Checking.Inputs;

internal sealed record PlannedInput(int Sample, int Partition);

/// <summary>The sample and the partition of each input, the same in every run. Each wave reaches every partition that is in use.</summary>
internal static class InputPlan
{
    public const int Partitions = 3;
    public const int Wave = Partitions;
    public const int WarmUp = 2 * Wave;
    public const int ClosingWaves = 3;

    /// <summary>The number of inputs between the warm-up and the closing waves.</summary>
    public static int MainOf(int total) => total - WarmUp - (ClosingWaves * Wave);

    /// <summary>The partition that all copies of a sample need; null if any will do.</summary>
    public static int? HomeOf(RecordLine encoded, bool hasFixedKey, int partitions)
    {
        if (encoded.Partition is { } given)
        {
            return given % partitions;
        }

        return hasFixedKey && encoded.Key.Bytes is { } key ? Partitioner.PartitionOf(key.Span, partitions) : null;
    }

    /// <param name="homes">The result of <see cref="HomeOf"/> for each sample.</param>
    /// <param name="partitions">The partitions of the topic.</param>
    /// <param name="spreads">Whether a partition that no sample belongs to gets copies of all.</param>
    public static List<PlannedInput> Create(IReadOnlyList<int?> homes, int partitions, bool spreads = false)
    {
        IEnumerable<int> free = spreads || homes.Contains(null) ? Enumerable.Range(0, partitions) : [];
        int[] used = [.. homes.OfType<int>().Concat(free).Distinct().Take(Partitions)];
        List<int> all = [.. Enumerable.Range(0, homes.Count)];
        int[] copies = new int[homes.Count];
        List<PlannedInput> plan = [];
        while (plan.Count < CheckOptions.MaxCount)
        {
            int partition = used[plan.Count % used.Length];
            List<int> own = all.FindAll(each => (homes[each] ?? partition) == partition);
            int sample = (own.Count > 0 ? own : all).MinBy(each => copies[each]);
            copies[sample]++;
            plan.Add(new PlannedInput(sample, partition));
        }

        return plan;
    }
}
