namespace Compat.Cluster.Tests.Histories.Transactions;

/// <summary>Whether every record that was to be transformed has one result, in the order of a partition.</summary>
internal static class TransformationChecker
{
    /// <param name="history">The history.</param>
    /// <param name="committed">Where each value is that is there in the end.</param>
    public static IEnumerable<Anomaly> Check(TransactionHistory history, IReadOnlyDictionary<long, (string Partition, long Offset)> committed) =>
        history.Transformations.SelectMany(transformation => Check(transformation, history.Last, committed));

    private static IEnumerable<Anomaly> Check(
        Transformation transformation, ObservedReader last, IReadOnlyDictionary<long, (string Partition, long Offset)> committed)
    {
        Dictionary<long, long> results = [];
        foreach ((string partition, List<ReadRecord> records) in Of(last, transformation.Output))
        {
            Dictionary<string, ReadRecord> latest = new(StringComparer.Ordinal);
            foreach (ReadRecord result in records.Where(record => record.Source is not null))
            {
                long source = result.Source!.Value;
                if (!committed.TryGetValue(source, out (string Partition, long Offset) place))
                {
                    yield return new Anomaly(AnomalyKind.AbortedRead, partition, $"{result.Value} was made from {source}, which is not committed");
                    continue;
                }

                if (!results.TryAdd(source, result.Value))
                {
                    yield return new Anomaly(AnomalyKind.DoubledResult, partition, $"{results[source]} and {result.Value} were made from {source}");
                    continue;
                }

                if (latest.TryGetValue(place.Partition, out ReadRecord before) && committed[before.Source!.Value].Offset > place.Offset)
                {
                    yield return new Anomaly(
                        AnomalyKind.Reordered, partition, $"{result.Value}, made from {source}, comes after {before.Value}, made from the later {before.Source}");
                }

                latest[place.Partition] = result;
            }
        }

        foreach ((string partition, List<ReadRecord> records) in Of(last, transformation.Input))
        {
            foreach (ReadRecord missed in records.Where(record => !results.ContainsKey(record.Value)))
            {
                yield return new Anomaly(AnomalyKind.MissingResult, partition, $"nothing in {transformation.Output} was made from {missed.Value} at {missed.Offset}");
            }
        }
    }

    private static IEnumerable<KeyValuePair<string, List<ReadRecord>>> Of(ObservedReader reader, string topic) =>
        reader.Partitions.Where(partition => partition.Key[..partition.Key.LastIndexOf('-')] == topic);
}
