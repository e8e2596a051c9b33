using Compat.Client.Peers;
using Compat.Simulation.Clients;
using Compat.Simulation.Compaction;
using Compat.Simulation.PowerCuts;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using FetchedRecords = Compat.Client.Reading.FetchedRecords;

namespace Compat.Simulation.Damage.Witnesses;

/// <summary>Changes a partition, and compares its records, both its ends, its times and its leader epochs with the ledger.</summary>
internal sealed class RecordWitness : Witness
{
    private const int WholeLogBytes = 1 << 20;

    // The other questions are about one offset each.
    private const int BothEnds = 0;
    private const int WholeLog = 1;
    private const int FirstOffset = 2;

    private readonly Ledger _ledger;
    private readonly RecordWriter _writer;
    private bool _hasProducer;

    public RecordWitness(SimulationContext context, Ledger ledger)
        : base(context, ledger.Partition.Topic)
    {
        _ledger = ledger;
        _writer = new RecordWriter(context, Application, ledger, IsSuccess);
    }

    protected override int Questions => FirstOffset + (int)Math.Max(0, _ledger.End - _ledger.ConfirmedStart);

    protected override int LongestPauseMs => _ledger.IsCompacted ? 300 : 600;

    private TopicPartition Partition => _ledger.Partition;

    public override async Task ChangeAsync()
    {
        if (!_hasProducer)
        {
            await _writer.InitAsync();
            _hasProducer = true;
        }

        await _writer.ChangeAsync();
    }

    protected override int PickQuestion() => Client.Random.Next(3) == 0 ? Client.Random.Next(FirstOffset) : base.PickQuestion();

    protected override async Task<bool> AskAsync(int question)
    {
        long offset = _ledger.ConfirmedStart + question - FirstOffset;
        int leader = await Client.FindLeaderAsync(Partition.Topic, Partition.Partition);
        bool isAnswered;
        try
        {
            isAnswered = await (question switch
            {
                BothEnds => ListEndsAsync(leader),
                WholeLog => ReadAllAsync(leader),
                _ => AskAboutAsync(leader, offset),
            });
        }
        catch (WireFormatException malformed)
        {
            throw new Time.SimulationException($"wrong answer: a wrong batch is served: node {leader} has malformed records in {Partition}: {malformed.Message}");
        }

        if (!isAnswered)
        {
            await Client.RefreshAsync(Partition.Topic);
        }

        return isAnswered;
    }

    private async Task<bool> ListEndsAsync(int leader)
    {
        long confirmedEnd = _ledger.End;
        if (await ListStartAsync(leader) is null || await ListAsync(leader, Application.Latest) is not (ErrorCode.None, var end, _))
        {
            return false;
        }

        Require(
            end >= Math.Min(confirmedEnd, _ledger.End) || MayBeDeposed(),
            $"a record is missing: {Partition} was acknowledged up to offset {confirmedEnd}, and ends at {end} on node {leader}");
        return true;
    }

    private async Task<long?> ListStartAsync(int leader)
    {
        long confirmed = _ledger.ConfirmedStart;
        if (await ListAsync(leader, Application.Earliest) is not (ErrorCode.None, var start, _))
        {
            return null;
        }

        Require(start >= confirmed, $"a deleted record returns: {Partition} was deleted below offset {confirmed}, and begins at {start} on node {leader}");
        SentRecord? lost = _ledger.RequiredIn(new OffsetRange(0, start), isCommitted: false).FirstOrDefault();
        Require(lost is null, $"a record is missing: {Partition} begins at offset {start} on node {leader}, after {lost}");
        return start;
    }

    private async Task<bool> ReadAllAsync(int leader)
    {
        TimeSpan began = Context.Timeline.Elapsed;
        long end = _ledger.End;
        if (await ListStartAsync(leader) is not { } position)
        {
            return false;
        }

        List<StoredRecord> records = [];
        bool isWhole = true;
        while (position < end && await FetchAsync(leader, position, isCommitted: true, WholeLogBytes) is { } fetched)
        {
            records.AddRange(fetched.Records ?? []);
            isWhole &= fetched.Records is not null;
            position = fetched.Next;
        }

        if (isWhole)
        {
            _ledger.CheckTable(records, position, Context.Timeline.Elapsed - began);
        }

        return position >= end;
    }

    private async Task<bool> AskAboutAsync(int leader, long offset)
    {
        if (await FetchAsync(leader, offset, isCommitted: Client.Random.Next(4) > 0, Client.Random.Next(8) == 0 ? WholeLogBytes : 1) is null)
        {
            return false;
        }

        if (RequiredAt(offset)?.Seen is not var (timestampMs, leaderEpoch) || _ledger.AllowsRefusal(offset, isCommitted: false))
        {
            return true;
        }

        return await (Client.Random.Next(2) == 0 ? SearchTimeAsync(leader, offset, timestampMs) : FindEpochEndAsync(leader, offset, leaderEpoch));
    }

    private async Task<bool> SearchTimeAsync(int leader, long offset, long timestampMs)
    {
        (ErrorCode error, long found, long foundMs) = await ListAsync(leader, timestampMs);
        if (error != ErrorCode.None)
        {
            return error == ErrorCode.CorruptMessage;
        }

        bool isRight = found >= 0 && found <= offset && foundMs >= timestampMs;
        Require(
            isRight || RequiredAt(offset) is null || MayBeDeposed(),
            $"a search by time fails: node {leader} finds offset {found} of {Partition} for the time of offset {offset}");
        return true;
    }

    // A consumer that has read the record would take an earlier end for a truncation.
    private async Task<bool> FindEpochEndAsync(int leader, long offset, int leaderEpoch)
    {
        var request = new OffsetForLeaderEpochRequest
        {
            ReplicaId = -1,
            Topics = [new() { Topic = Partition.Topic, Partitions = [new() { Partition = Partition.Partition, LeaderEpoch = leaderEpoch }] }],
        };
        using PeerResult<OffsetForLeaderEpochResponse> answer = await Client.AskAsync(leader, ClusterClient.Request(request));
        if (!answer.IsAnswered || !IsSuccess(answer.Response.Topics[0].Partitions[0].ErrorCode, $"OffsetForLeaderEpoch of {Partition}"))
        {
            return false;
        }

        long end = answer.Response.Topics[0].Partitions[0].EndOffset;
        Require(
            end > offset || RequiredAt(offset) is null || _ledger.HasLoss || MayBeDeposed(),
            $"an epoch ends too early: offset {offset} of {Partition} has leader epoch {leaderEpoch}, which ends at {end} on node {leader}");
        return true;
    }

    /// <summary>Returns the visible records and the next offset; no records if the offset is rightly refused, and null if the fetch must be repeated.</summary>
    private async Task<(List<StoredRecord>? Records, long Next)?> FetchAsync(int leader, long offset, bool isCommitted, int maxBytes)
    {
        var wanted = new FetchRequest.FetchPartition { Partition = Partition.Partition, FetchOffset = offset, PartitionMaxBytes = maxBytes };
        var request = new FetchRequest
        {
            IsolationLevel = (sbyte)(isCommitted ? 1 : 0),
            Topics = [new() { Topic = Partition.Topic, TopicId = Client.TopicId(Partition.Topic), Partitions = [wanted] }],
        };
        string what = $"the {(isCommitted ? "read_committed" : "read_uncommitted")} fetch from offset {offset} of {Partition} on node {leader}";
        using PeerResult<FetchResponse> answer = await Client.AskAsync(leader, ClusterClient.Request(request));
        if (!answer.IsAnswered || !IsSuccess(answer.Response.ErrorCode, what))
        {
            return null;
        }

        FetchResponse.PartitionData data = answer.Response.Responses[0].Partitions[0];
        switch (data.ErrorCode)
        {
            case ErrorCode.OffsetOutOfRange when _ledger.MayBeGone(offset) || offset >= _ledger.End:
                return (null, offset + 1);
            case ErrorCode.OffsetOutOfRange:
                Require(MayBeDeposed(), $"a record is missing: {what} is out of range");
                return null;
            case ErrorCode.CorruptMessage:
                Require(_ledger.AllowsRefusal(offset, isCommitted), $"a whole record is refused: {what} gets CORRUPT_MESSAGE");
                return (null, offset + 1);
            default:
                return IsSuccess(data.ErrorCode, what) ? Take(data, offset, isCommitted, what) : null;
        }
    }

    private (List<StoredRecord>? Records, long Next)? Take(FetchResponse.PartitionData data, long offset, bool isCommitted, string what)
    {
        long next = offset;
        foreach (RecordBatch batch in _ledger.Check(data.Records.Memory))
        {
            bool mayHaveGap = _ledger.IsCompacted || _ledger.HasLoss;
            Require(next <= batch.LastOffset, $"a wrong batch is served: {what} has offset {batch.BaseOffset} in place of {next}");
            Require(mayHaveGap || batch.BaseOffset <= next, $"a record is missing: {what} has offset {batch.BaseOffset} in place of {next}");
            next = batch.NextOffset;
        }

        if (next == offset)
        {
            LastRetry = $"{what} was empty, with the high watermark {data.HighWatermark} and the last stable offset {data.LastStableOffset}";
            return null;
        }

        var fetched = new FetchedRecords(Partition, offset, data);
        List<StoredRecord> visible = [.. fetched.Batches.SelectMany(batch => StoredBatch.Of(batch).Records).Where(record => record.Offset >= offset)];
        _ledger.CheckVisible(visible, new OffsetRange(offset, next), isCommitted, what);
        return (visible, next);
    }

    private async Task<(ErrorCode Error, long Offset, long TimestampMs)> ListAsync(int leader, long timestamp)
    {
        var request = new ListOffsetsRequest
        {
            ReplicaId = -1,
            Topics = [new() { Name = Partition.Topic, Partitions = [new() { PartitionIndex = Partition.Partition, Timestamp = timestamp }] }],
        };
        using PeerResult<ListOffsetsResponse> answer = await Client.AskAsync(leader, ClusterClient.Request(request));
        if (!answer.IsAnswered)
        {
            return (ErrorCode.NetworkException, -1, -1);
        }

        ListOffsetsResponse.ListOffsetsPartitionResponse found = answer.Response.Topics[0].Partitions[0];
        IsSuccess(found.ErrorCode, $"ListOffsets of {Partition}");
        return (found.ErrorCode, found.Offset, found.Timestamp);
    }

    private SentRecord? RequiredAt(long offset) => _ledger.RequiredIn(new OffsetRange(offset, offset + 1), isCommitted: false).FirstOrDefault();

    // This client sends no leader epoch, so it can reach a former leader that lacks the successor's records.
    private bool MayBeDeposed() => Client.IsBehind(Partition.Topic, Partition.Partition);
}
