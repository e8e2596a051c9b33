namespace Compat.Testing.Records;

/// <summary>Looks for one record. It holds about 1 MB of records or one batch at a time, and the most similar ones for a failure.</summary>
internal sealed class RecordSearch(WantedRecord wanted, RecordDecoding decoding, bool keepsNearest)
{
    private const int PageBytes = 1 << 20;
    private const int PageRecords = 1000;

    /// <summary>Selects records that it does not compare.</summary>
    public Predicate<KafkaRecord> Skips { get; init; } = _ => false;

    public KafkaRecord? Found { get; private set; }

    /// <summary>How many records it has compared.</summary>
    public int Count { get; private set; }

    public IReadOnlyList<KafkaRecord> Nearest { get; private set; } = [];

    /// <summary>Compares more records until one matches.</summary>
    public async Task<bool> FindAsync(IAsyncEnumerable<RecordRun> runs)
    {
        List<KafkaRecord> page = [];
        long bytes = 0;
        await foreach (RecordRun run in runs)
        {
            decoding.UpdateSchemas();
            List<KafkaRecord> records = run.Decode(decoding);
            page.AddRange(records);
            bytes += Math.Max(run.Batch.SizeInBytes, records.Sum(record => record.ValueBytes?.Length ?? 0L));
            if (bytes < PageBytes && page.Count < PageRecords)
            {
                continue;
            }

            if (await CompareAsync(page))
            {
                return true;
            }

            page = [];
            bytes = 0;
        }

        return page.Count > 0 && await CompareAsync(page);
    }

    private async Task<bool> CompareAsync(List<KafkaRecord> page)
    {
        page.RemoveAll(Skips);
        Count += page.Count;
        Found = await wanted.FindAsync(page);
        if (Found is null && keepsNearest)
        {
            Nearest = [.. wanted.Nearest(Nearest.Concat(page)).Take(Report.MaxLines)];
        }

        return Found is not null;
    }
}
