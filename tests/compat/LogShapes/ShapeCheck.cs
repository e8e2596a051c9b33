using Compat.Wire.Records;

namespace Compat.Clients.Tests.LogShapes;

/// <summary>Applies each <see cref="ShapeRule"/> to a log.</summary>
internal static class ShapeCheck
{
    private const short KafkaGoFetch = 10;

    /// <summary>Fetches from every offset, in two versions and at both isolation levels. It returns each broken rule with its response.</summary>
    public static async Task<List<(ShapeRule Rule, string Response)>> FindViolationsAsync(ServedLog log)
    {
        List<(ShapeRule, string)> violations = [];
        (short Version, bool IsCommitted)[] requests =
            [(KafkaGoFetch, false), (KafkaGoFetch, true), (ServedLog.CurrentFetch, false), (ServedLog.CurrentFetch, true)];
        foreach ((short version, bool isCommitted) in requests)
        {
            for (long offset = log.Start; offset < log.End; offset++)
            {
                List<RecordBatch> batches = ServedLog.BatchesOf(await log.FetchAsync(offset, version, isCommitted));
                string shape = string.Join(' ', batches.Select(batch => $"{batch.BaseOffset}:{batch.RecordCount}"));
                string response = $"partition {log.Partition}, Fetch v{version} from {offset}, committed {isCommitted}, offset:records {shape}";
                violations.AddRange(FindBroken(batches, offset, log.End, version, isCommitted).Select(rule => (rule, response)));
            }
        }

        return violations;
    }

    /// <summary>The offsets of the records that a batch still has.</summary>
    public static List<long> OffsetsOf(RecordBatch batch)
    {
        List<long> offsets = [];
        foreach (Wire.Records.Record record in batch.Records())
        {
            offsets.Add(record.Offset);
        }

        return offsets;
    }

    private static IEnumerable<ShapeRule> FindBroken(List<RecordBatch> batches, long offset, long end, short version, bool isCommitted)
    {
        // A consumer reaches the end if every response moves it on.
        if (batches is not [.., var last] || last.NextOffset <= offset)
        {
            yield return ShapeRule.ReachesEnd;
            yield break;
        }

        if (batches.Zip(batches.Skip(1)).Any(pair => IsEmpty(pair.First) && IsEmpty(pair.Second)))
        {
            yield return ShapeRule.NoTwoEmptyBatches;
        }

        bool mayBeEmpty = batches.Count == 1 && last.NextOffset == end && version > KafkaGoFetch;
        if (batches.TrueForAll(IsEmpty) && !mayBeEmpty)
        {
            yield return ShapeRule.NotOnlyEmptyBatches;
        }

        if (isCommitted && batches.Exists(batch => batch.IsControl && IsEmpty(batch)))
        {
            yield return ShapeRule.NoEmptiedMarker;
        }

        if (last.CompressionType != CompressionType.None && !IsEmpty(last) && OffsetsOf(last)[^1] < last.LastOffset)
        {
            yield return ShapeRule.NoShortenedCompressedEnd;
        }
    }

    private static bool IsEmpty(RecordBatch batch) => batch.RecordCount == 0;
}
