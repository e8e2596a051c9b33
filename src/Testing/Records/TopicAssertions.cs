using Compat.Replication.Metadata;
using Compat.Schemas.Serdes;
using Compat.Testing.Cluster;

namespace Compat.Testing.Records;

/// <summary>The reads and assertions on records, for .NET and for the test server.</summary>
/// <param name="kafka">The cluster.</param>
/// <param name="range">The records.</param>
/// <param name="decodesAll">Whether results are decoded with the registry. Otherwise only the parts that a pattern names are.</param>
internal sealed class TopicAssertions(TestKafka kafka, TopicRange range, bool decodesAll)
{
    private string OpenTransactions => kafka.LogsOf(range.Topic) is { } logs && logs.Any(log => log.LastStableOffset < log.HighWatermark)
        ? "It has records of a transaction that has neither been committed nor aborted.\n" : "";

    /// <summary>The offset of each partition's next record; none if the topic does not exist.</summary>
    public async Task<long[]> FindEndsAsync()
    {
        long[]? ends = null;
        await Patience.RetryAsync(() =>
        {
            ends = kafka.PartitionsOf(range.Topic) == 0 ? [] : kafka.LogsOf(range.Topic)?.Select(log => log.LogEndOffset).ToArray();
            return Task.FromResult(ends is null ? $"{range.Topic} has a partition without a running leader" : null);
        });
        return ends!;
    }

    public async Task<CountedRecords> ReadAsync(long maxKeptBytes = CountedRecords.MaxBytes)
    {
        var records = new CountedRecords(kafka, range, CreateDecoding(), maxKeptBytes);
        await records.AddAllAsync();
        return records;
    }

    /// <summary>Whether a consumer could read a record now; null if a partition cannot be read.</summary>
    public async Task<bool?> HasRecordAsync()
    {
        var reader = new TopicReader(kafka, range);
        await foreach (RecordRun run in reader.ReadAsync())
        {
            if (run.Count() > 0)
            {
                return true;
            }
        }

        return reader.Problem is null ? false : null;
    }

    public async Task<KafkaRecord> ExpectAsync(WantedRecord wanted, TimeSpan? within)
    {
        var reader = new TopicReader(kafka, range);
        var search = new RecordSearch(wanted, CreateDecoding(wanted), keepsNearest: true);
        var patience = new Patience(within);
        if (await patience.UntilAsync(() => search.FindAsync(reader.ReadAsync())))
        {
            return search.Found!;
        }

        string doubt = wanted.Doubt is null ? "" : $"\n{wanted.Doubt}";
        throw Failure($"No record{wanted} has come to {range} {patience}.{doubt}", reader, search.Nearest, search.Count);
    }

    public async Task ExpectNoneAsync(WantedRecord unwanted, TimeSpan during)
    {
        var reader = new TopicReader(kafka, range);
        var search = new RecordSearch(unwanted, CreateDecoding(unwanted), keepsNearest: false);
        await new Patience(during).UntilAsync(async () =>
        {
            await CheckAsync(reader.ReadAsync());
            return false;
        });

        // An unreadable partition may have the record.
        var finality = new Finality(kafka, range);
        await reader.RepeatUntilCompleteAsync(() => CheckUntilFinalAsync(finality, reader, CheckAsync));
        string assertion = $"The check that {range} has no record{unwanted}";
        WarnOfDoubts(finality, assertion);
        if (unwanted.Doubt is { } doubt)
        {
            kafka.Warn($"{assertion} may prove nothing. {doubt}");
        }

        async Task CheckAsync(IAsyncEnumerable<RecordRun> runs)
        {
            if (await search.FindAsync(runs))
            {
                throw new KafkaAssertionException(
                    $"A record{unwanted} has come to {range}, which it should not:\n  {search.Found}\n{OpenTransactions}".TrimEnd());
            }
        }
    }

    public async Task<CountedRecords> ExpectCountAsync(int count, TimeSpan? within)
    {
        var records = new CountedRecords(kafka, range, CreateDecoding());
        TopicReader reader = records.Reader;
        string wish = $"{range} should have {Report.Count(count, "record")}";
        var patience = new Patience(within);
        Finality? finality = null;
        if (!await patience.UntilAsync(IsMetAsync))
        {
            string outcome = records.Count < count ? $" and has {records.Count} {patience}" : ", but a partition is unavailable";
            throw Failure($"{wish}{outcome}.", reader, records.Kept, records.Count);
        }

        WarnOfDoubts(finality!, $"The check that {range} has {Report.Count(count, "record")}");
        return records;

        async Task<bool> IsMetAsync()
        {
            await CheckAsync(reader.ReadAsync());
            if (records.Count < count || reader.Problem is not null)
            {
                return false;
            }

            finality ??= new Finality(kafka, range);
            await CheckUntilFinalAsync(finality, reader, CheckAsync);
            return reader.Problem is null;
        }

        async Task CheckAsync(IAsyncEnumerable<RecordRun> runs)
        {
            await records.AddAsync(runs);
            if (records.Count > count)
            {
                throw Failure($"{wish} and has {records.Count}.{ExplainDuplicate()}", reader, records.Kept, records.Count);
            }
        }
    }

    private static async Task CheckUntilFinalAsync(Finality finality, TopicReader reader, Func<IAsyncEnumerable<RecordRun>, Task> check)
    {
        await new Patience(Timeout.InfiniteTimeSpan).UntilAsync(async () =>
        {
            bool isFinal = finality.IsReached();
            await check(reader.ReadAsync());
            return isFinal;
        });
        await check(reader.ReadHiddenAsync());
    }

    private string ExplainDuplicate() =>
        kafka.Traffic.Any(request => request is { Api: Api.Produce, Fault: "LoseAnswer" or "CutAnswer" } && request.Topics.Contains(range.Topic))
            ? "\nA Produce response was lost. A producer without idempotence then stores its records again."
            : "";

    private void WarnOfDoubts(Finality finality, string assertion)
    {
        finality.WarnOfDoubts(assertion);

        // This is no failure, because a correct application may never create its dead-letter topic.
        if (kafka.Client.LatestImage?.Topics is { } topics && !topics.TryGet(range.Topic, out TopicImage? _))
        {
            kafka.Warn($"{assertion} may prove nothing. {Report.NoPartition(topics, range.Topic, 0)} If the name is right, create the topic first.");
        }
    }

    private RecordDecoding CreateDecoding(WantedRecord? wanted = null)
    {
        PayloadFormat? usual = decodesAll ? PayloadFormat.Auto : null;
        return new RecordDecoding(kafka, range.Topic, wanted?.Key?.Format ?? usual, wanted?.Value?.Format ?? usual);
    }

    private KafkaAssertionException Failure(string problem, TopicReader reader, IEnumerable<KafkaRecord> nearest, int count) => new(
        $"{problem}\n"
        + (reader.Problem is null ? "" : $"{reader.Problem}.\n")
        + Report.Topic(kafka.Client.LatestImage?.Topics, range, nearest, count)
        + OpenTransactions
        + Report.Requests(kafka.Traffic, request => request.Topics.Contains(range.Topic)));
}
