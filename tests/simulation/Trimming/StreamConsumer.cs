using Compat.Client.Peers;
using Compat.Client.Reading;
using Compat.Cluster.Tests.Histories.Transactions;
using Compat.Simulation.Clients;
using Compat.Simulation.Compaction;
using Compat.Simulation.Time;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Simulation.Trimming;

/// <summary>A read_committed consumer of the trimmed topic. It often returns to the log start, which may lie within a transaction.</summary>
internal sealed class StreamConsumer(SimulationContext context, TrimmedWrites writes, RetentionBounds bounds)
{
    private const string Topic = TrimmedTopic.Name;
    private const sbyte ReadCommitted = 1;
    private const int FetchBytes = 2_000;
    private const int ShortestPauseMs = 10;
    private const int LongestPauseMs = 200;
    private const int RewindOneOf = 5;
    private const int CommitOneOf = 4;

    private readonly ClusterClient _client = new(context, context.NextClient(), "stream reader");
    private readonly long[] _positions = new long[TrimmedTopic.Partitions];

    public async Task RunAsync()
    {
        var group = new GroupClient(_client, Topic);
        while (!context.IsEnding)
        {
            await _client.PauseAsync(ShortestPauseMs, LongestPauseMs * context.Plan.Pace);
            int partition = _client.Random.Next(TrimmedTopic.Partitions);
            if (await ReadAsync(partition) is { } next && _client.Random.Next(CommitOneOf) == 0)
            {
                // The repair of offsets must not take deleted records for lost ones.
                await group.CommitAsync(Topic, [(partition, next)], "", -1);
                await group.FetchAsync(Topic, (partition + 1) % TrimmedTopic.Partitions, isStable: false);
            }
        }
    }

    /// <summary>Fetches once, and returns the offset after the records; null after an error.</summary>
    private async Task<long?> ReadAsync(int partition)
    {
        int leader = await _client.FindLeaderAsync(Topic, partition);
        var request = new FetchRequest
        {
            IsolationLevel = ReadCommitted,
            Topics = [new() { Topic = Topic, TopicId = _client.TopicId(Topic), Partitions = [new() { Partition = partition, FetchOffset = _positions[partition], PartitionMaxBytes = FetchBytes }] }],
        };
        using PeerResult<FetchResponse> answer = await _client.AskAsync(leader, ClusterClient.Request(request));
        if (!answer.IsAnswered || answer.Response.Responses is not [{ Partitions: [{ ErrorCode: ErrorCode.None } data] }])
        {
            _positions[partition] = bounds.HighestStart(partition);
            await _client.FindLeaderAsync(Topic, partition, again: true);
            return null;
        }

        var fetched = new FetchedRecords(new TopicPartition(Topic, partition), _positions[partition], data);
        foreach (Record record in fetched)
        {
            if (!record.IsValueNull && writes.BatchOf(StoredRecord.TextOf(record.Value)).Fate is Fate.Open or Fate.Aborted)
            {
                throw new SimulationException($"node {leader} has served the uncommitted record {record.Offset} of {Topic}-{partition}");
            }
        }

        _positions[partition] = _client.Random.Next(RewindOneOf) == 0 ? data.LogStartOffset : fetched.NextOffset;
        return fetched.NextOffset;
    }
}
