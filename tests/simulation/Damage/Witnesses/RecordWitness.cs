using Compat.Client.Peers;
using Compat.Log;
using Compat.Simulation.Clients;
using Compat.Simulation.Clients.Transactions;
using Compat.Simulation.PowerCuts;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using FetchedRecords = Compat.Client.Reading.FetchedRecords;

namespace Compat.Simulation.Damage.Witnesses;

/// <summary>Writes to a partition, and checks its records and both its ends. A wrong checksum fails the run, because librdkafka would not notice it.</summary>
/// <param name="context">The run.</param>
/// <param name="partition">The partition.</param>
/// <param name="written">Gets the values that a read_committed consumer must read.</param>
internal sealed class RecordWitness(SimulationContext context, TopicPartition partition, List<long> written) : Witness(context, partition.Topic)
{
    private const int TransactionTimeoutMs = 600_000;
    private const int WholeLogBytes = 1 << 20;

    private readonly SimulationContext _context = context;
    private readonly Dictionary<long, byte[]> _batches = [];
    private readonly SortedList<long, long> _acknowledged = [];
    private readonly HashSet<long> _aborted = [];
    private TransactionalProducer? _producer;
    private long _start;

    public TopicPartition Partition => partition;

    /// <summary>Whether changes include transactions.</summary>
    public bool HasTransactions { get; set; }

    /// <summary>Whether the only copy of the log start offset is damaged. Deleted records may then return, but no others may be hidden.</summary>
    public bool MayDeletedReturn { get; set; }

    /// <summary>The offsets of the acknowledged records outside of transactions.</summary>
    public IEnumerable<long> Offsets => _acknowledged.Keys;

    /// <summary>The offsets at which a fetch has got CORRUPT_MESSAGE.</summary>
    public HashSet<long> CorruptOffsets { get; } = [];

    // One for each offset, and one for the ends.
    protected override int Questions => (int)(End - _start) + 1;

    private long End => _acknowledged.Keys[^1] + 1;

    /// <summary>Remembers the bytes of a whole log. A fetch would make the broker verify them before they are damaged.</summary>
    public void Remember(PartitionLog log)
    {
        foreach (RecordBatch batch in log.ReadBatches(log.LogStartOffset))
        {
            Check(batch);
        }
    }

    public override async Task ChangeAsync()
    {
        if (HasTransactions)
        {
            await TransactAsync(isCommit: _aborted.Count > 0 && Client.Random.Next(2) == 0);
        }

        await WriteAsync(records: 1);
    }

    /// <summary>Writes one batch.</summary>
    public async Task WriteAsync(int records)
    {
        long[] values = [.. Enumerable.Range(0, records).Select(_ => _context.NextValue())];
        long offset = await Application.ProduceAsync(partition, [.. values.Select(value => PartitionReader.Encode(value))], error => IsSuccess(error, $"Produce to {partition}"));
        Require(_acknowledged.Count == 0 || offset >= End, $"a new record of {partition} gets offset {offset}, which is below an acknowledged one");
        written.AddRange(values);
        foreach (long value in values)
        {
            _acknowledged.Add(offset++, value);
        }
    }

    public async Task DeleteBeforeAsync(long offset)
    {
        await Application.DeleteRecordsAsync(partition, offset);
        _start = offset;
    }

    /// <summary>Checks the batches of a response whose size limit has cut none off.</summary>
    public List<RecordBatch> CheckBatches(ReadOnlyMemory<byte> rest)
    {
        List<RecordBatch> batches = [];
        while (!rest.IsEmpty)
        {
            bool isWhole = RecordBatch.TryReadSize(rest.Span, out int size) && size >= RecordBatch.HeaderSize && size <= rest.Length;
            Require(isWhole, $"the last {rest.Length} fetched bytes of {partition} are no batch");
            batches.Add(new RecordBatch(rest[..size]));
            Check(batches[^1]);
            rest = rest[size..];
        }

        return batches;
    }

    protected override async Task<bool> AskAsync(int question)
    {
        long offset = _start + question;
        int leader = await Client.FindLeaderAsync(partition.Topic, partition.Partition);
        bool isAnswered;
        try
        {
            isAnswered = offset < End ? await FetchAsync(leader, offset) : await ListEndsAsync(leader);
        }
        catch (WireFormatException malformed)
        {
            throw new Time.SimulationException($"wrong answer: node {leader} serves malformed records from offset {offset} of {partition}: {malformed.Message}");
        }

        if (!isAnswered)
        {
            await Client.RefreshAsync(partition.Topic);
        }

        return isAnswered;
    }

    private static List<(long Offset, long Value)> RecordsOf(RecordBatch batch)
    {
        List<(long, long)> records = [];
        foreach (Record record in batch.Records())
        {
            records.Add((record.Offset, BitConverter.ToInt64(record.Value)));
        }

        return records;
    }

    private async Task TransactAsync(bool isCommit)
    {
        _producer ??= await Application.InitAsync($"writer-of-{partition}", isNewProtocol: Client.Random.Next(2) == 0, TransactionTimeoutMs);
        long value = _context.NextValue();
        ICollection<long> outcome = isCommit ? written : _aborted;
        outcome.Add(value);
        Application.Check(await _producer.WriteAsync(partition.Topic, partition.Partition, [PartitionReader.Encode(value)], TimeSpan.FromMinutes(1)));
        Application.Check((await _producer.EndAsync(isCommit)).Error);
    }

    private void Check(RecordBatch batch)
    {
        string name = $"the batch at offset {batch.BaseOffset} of {partition}";
        if (_batches.TryGetValue(batch.BaseOffset, out byte[]? known))
        {
            Require(batch.Memory.Span.SequenceEqual(known), $"{name} has other bytes than before");
        }

        Require(batch.Magic == RecordBatch.CurrentMagic && batch.IsCrcValid(), $"{name} is corrupt");
        _batches[batch.BaseOffset] = batch.Memory.ToArray();
        foreach ((long offset, long value) in batch.IsControl ? [] : RecordsOf(batch))
        {
            Require(_acknowledged.GetValueOrDefault(offset, value) == value, $"{name} has another value than was acknowledged");
        }
    }

    private async Task<bool> FetchAsync(int leader, long offset)
    {
        bool isCommitted = Client.Random.Next(4) > 0;
        var wanted = new FetchRequest.FetchPartition { Partition = partition.Partition, FetchOffset = offset, PartitionMaxBytes = WholeLogBytes };
        var request = new FetchRequest
        {
            IsolationLevel = (sbyte)(isCommitted ? 1 : 0),
            Topics = [new() { Topic = partition.Topic, TopicId = Client.TopicId(partition.Topic), Partitions = [wanted] }],
        };
        string what = $"Fetch from offset {offset} of {partition} on node {leader}";
        using PeerResult<FetchResponse> answer = await Client.AskAsync(leader, ClusterClient.Request(request));
        if (!answer.IsAnswered || !IsSuccess(answer.Response.ErrorCode, what))
        {
            return false;
        }

        FetchResponse.PartitionData data = answer.Response.Responses[0].Partitions[0];
        if (data.ErrorCode == ErrorCode.OffsetOutOfRange && MayBeDeposed())
        {
            return false;
        }

        if (!IsSuccess(data.ErrorCode, what))
        {
            return IsFinal(data.ErrorCode, offset);
        }

        List<RecordBatch> batches = CheckBatches(data.Records.Memory);
        long next = offset;
        foreach (RecordBatch batch in batches)
        {
            Require(batch.BaseOffset <= next && next <= batch.LastOffset, $"{what} has offset {batch.BaseOffset} in place of {next}");
            next = batch.NextOffset;
        }

        if (isCommitted)
        {
            IEnumerable<long> committed = batches.Where(batch => !batch.IsControl && !_aborted.Contains(RecordsOf(batch)[0].Value)).Select(batch => batch.BaseOffset);
            Require(new FetchedRecords(partition, offset, data).Batches.Select(batch => batch.BaseOffset).SequenceEqual(committed), $"{what} names the wrong aborted transactions");
        }

        return batches.Count > 0;
    }

    private bool IsFinal(ErrorCode error, long offset)
    {
        if (error == ErrorCode.CorruptMessage)
        {
            CorruptOffsets.Add(offset);
        }

        return error == ErrorCode.CorruptMessage;
    }

    private async Task<bool> ListEndsAsync(int leader)
    {
        long confirmedEnd = End;
        long? start = await ListAsync(leader, Application.Earliest);
        Require(start is null || start == _start || (MayDeletedReturn && start < _start), $"{partition} begins at offset {_start}, and node {leader} says {start}");
        long? end = await ListAsync(leader, Application.Latest);
        Require(end is null || end >= confirmedEnd || MayBeDeposed(), $"{partition} was acknowledged up to offset {confirmedEnd}, and ends at {end} on node {leader}");
        return start is not null && end is not null;
    }

    private async Task<long?> ListAsync(int leader, long timestamp)
    {
        var request = new ListOffsetsRequest
        {
            ReplicaId = -1,
            Topics = [new() { Name = partition.Topic, Partitions = [new() { PartitionIndex = partition.Partition, Timestamp = timestamp }] }],
        };
        using PeerResult<ListOffsetsResponse> answer = await Client.AskAsync(leader, ClusterClient.Request(request));
        return answer.IsAnswered && answer.Response.Topics[0].Partitions[0] is var found && IsSuccess(found.ErrorCode, $"ListOffsets of {partition}") ? found.Offset : null;
    }

    // This client sends no leader epoch, so it can reach a former leader that lacks the successor's records.
    private bool MayBeDeposed() => Client.IsBehind(partition.Topic, partition.Partition);
}
