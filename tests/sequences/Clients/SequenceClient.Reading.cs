using Compat.Wire.Records;

namespace Compat.Sequences.Tests;

internal abstract partial class SequenceClient
{
    public const int HourMs = 3_600_000;
    public const int Megabyte = 1 << 20;
    public const long Latest = -1;
    public const long Earliest = -2;
    public const long MaxTimestamp = -3;

    protected const sbyte ReadUncommitted = 0;
    protected const sbyte ReadCommitted = 1;

    private readonly long _startMs = NowMs;

    private static long NowMs => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    [Step("list_offset", IsQuery = true)]
    public async Task<object?> ListOffsetAsync(string topic, int partition, long? kind = null, int? hour = null, sbyte isolation = ReadUncommitted, int version = 11)
    {
        var found = await FindOffsetAsync(topic, partition, kind ?? TimestampOf(hour), isolation, version);
        return new { Error = found.ErrorCode, found.Offset, Hour = HourOf(found.Timestamp), Start = await StartOffsetAsync(topic, partition) };
    }

    /// <summary>All that a consumer gets from a position, or from the log's start if that is later.</summary>
    [Step("consume", IsQuery = true)]
    public async Task<object?> ConsumeAsync(string topic, int partition, sbyte isolation, int percent = 0, int limit = Megabyte)
    {
        long position = Math.Max(await StartOffsetAsync(topic, partition), await OffsetAtAsync(topic, partition, percent));
        List<FetchedRecord> records = [];
        while (true)
        {
            var part = await FetchOneAsync(topic, new() { Partition = partition, FetchOffset = position, PartitionMaxBytes = limit }, isolation);
            records.AddRange(part.VisibleFrom(position));
            long next = part.NextPosition(position);
            if (next == position || next >= part.HighWatermark)
            {
                return new { Error = part.ErrorCode, Start = part.LogStartOffset, Stable = part.LastStableOffset, End = part.HighWatermark, Reached = next, Records = Show(records) };
            }

            position = next;
        }
    }

    protected object? HourOf(long timestamp) => (timestamp - _startMs) switch
    {
        _ when timestamp == RecordBatch.NoTimestamp => null,
        >= 0 and < HourMs => "now",
        long distance => (double)distance / HourMs,
    };

    protected List<object?[]> Show(List<FetchedRecord> records) =>
        records.ConvertAll<object?[]>(record => [record.Offset, record.Key, record.Value, HourOf(record.Timestamp)]);

    protected async Task<long> StartOffsetAsync(string topic, int partition) => (await FindOffsetAsync(topic, partition, Earliest)).Offset;

    protected async Task<long> OffsetAtAsync(string topic, int partition, int percent) =>
        percent == 0 ? 0 : Math.Max(0, (await FindOffsetAsync(topic, partition, Latest)).Offset) * percent / 100;

    protected async Task<FetchResponse.PartitionData> FetchOneAsync(string topic, FetchRequest.FetchPartition partition, sbyte isolation = ReadUncommitted, int version = 12)
    {
        FetchRequest request = new() { IsolationLevel = isolation, Topics = [new() { Topic = Prefix + topic, TopicId = IdOf(topic), Partitions = [partition] }] };
        return (await AskAsync(request, version)).Responses[0].Partitions[0];
    }

    private long TimestampOf(int? hour) => hour is null ? RecordBatch.NoTimestamp : _startMs + ((long)hour * HourMs);

    private async Task<ListOffsetsResponse.ListOffsetsPartitionResponse> FindOffsetAsync(
        string topic, int partition, long timestamp, sbyte isolation = ReadUncommitted, int version = 11)
    {
        ListOffsetsRequest request = new()
        {
            ReplicaId = -1,
            IsolationLevel = version >= 2 ? isolation : ReadUncommitted,
            TimeoutMs = Polling.PatienceMs,
            Topics = [new() { Name = Prefix + topic, Partitions = [new() { PartitionIndex = partition, Timestamp = timestamp }] }],
        };
        return (await AskAsync(request, version)).Topics[0].Partitions[0];
    }
}
