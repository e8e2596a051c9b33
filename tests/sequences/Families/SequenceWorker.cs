namespace Compat.Sequences.Tests;

/// <summary>The acknowledgement types, with their numbers in the protocol.</summary>
internal enum Verdict : sbyte
{
    Gap,
    Accept,
    Release,
    Reject,
    Renew,
}

/// <summary>One process of a share group's member, with its session for one partition.</summary>
internal sealed class SequenceWorker(string group, string id, Uuid topicId, SequenceConnection connection)
{
    public const int MostRecords = 500;

    private const int Version = 2;
    private const int ClosingEpoch = -1;
    private const sbyte WholeBatches = 0;
    private const sbyte RecordLimit = 1;

    private int _epoch;

    public string Id => id;

    public bool IsMember { get; set; }

    public bool HasSession => _epoch != 0;

    public SortedSet<long> Held { get; } = [];

    public Dictionary<long, Verdict>? LastVerdicts { get; set; }

    public async Task<ShareFetchResponse> FetchAsync(Dictionary<long, Verdict> verdicts, int waitMs, int? limit)
    {
        var batches = Batches(verdicts).ConvertAll(batch =>
            new ShareFetchRequest.AcknowledgementBatch { FirstOffset = batch.FirstOffset, LastOffset = batch.LastOffset, AcknowledgeTypes = batch.AcknowledgeTypes });
        ShareFetchRequest request = new()
        {
            GroupId = group,
            MemberId = id,
            ShareSessionEpoch = _epoch,
            MaxWaitMs = waitMs,
            MinBytes = 1,
            MaxBytes = SequenceClient.Megabyte,
            MaxRecords = limit ?? MostRecords,
            BatchSize = MostRecords,
            ShareAcquireMode = limit is null ? WholeBatches : RecordLimit,
            Topics = verdicts.Count > 0 || !HasSession ? [new() { TopicId = topicId, Partitions = [new() { AcknowledgementBatches = batches }] }] : [],
        };
        var response = await connection.ExchangeAsync(request, Version);
        Advance(response.ErrorCode);
        return response;
    }

    public async Task<string[]> AcknowledgeAsync(Dictionary<long, Verdict> verdicts)
    {
        ShareAcknowledgeRequest request = new()
        {
            GroupId = group,
            MemberId = id,
            ShareSessionEpoch = _epoch,
            IsRenewAck = verdicts.ContainsValue(Verdict.Renew),
            Topics = verdicts.Count > 0 ? [new() { TopicId = topicId, Partitions = [new() { AcknowledgementBatches = Batches(verdicts) }] }] : [],
        };
        var response = await connection.ExchangeAsync(request, Version);
        Advance(response.ErrorCode);
        return response.Errors();
    }

    public Task<string[]> CloseSessionAsync()
    {
        _epoch = ClosingEpoch;
        return AcknowledgeAsync([]);
    }

    // A batch is a run of consecutive offsets. It has one type for all of them, or one for each.
    private static List<ShareAcknowledgeRequest.AcknowledgementBatch> Batches(Dictionary<long, Verdict> verdicts)
    {
        List<ShareAcknowledgeRequest.AcknowledgementBatch> batches = [];
        foreach (var run in verdicts.Keys.Order().Index().GroupBy(each => each.Item - each.Index, each => each.Item))
        {
            List<sbyte> types = [.. run.Select(offset => (sbyte)verdicts[offset])];
            batches.Add(new() { FirstOffset = run.First(), LastOffset = run.Last(), AcknowledgeTypes = types.Distinct().Count() > 1 ? types : [types[0]] });
        }

        return batches;
    }

    private void Advance(ErrorCode error) => _epoch = error == ErrorCode.None ? _epoch + 1 : 0;
}
