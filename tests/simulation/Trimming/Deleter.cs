using Compat.Client.Peers;
using Compat.Simulation.Choosing;
using Compat.Simulation.Clients;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Trimming;

/// <summary>Sends DeleteRecords for the trimmed topic, often up to its end.</summary>
internal sealed class Deleter(SimulationContext context)
{
    private const int ShortestPauseMs = 10;
    private const int TimeoutMs = 3_000;

    // The number of kept records is a product of two random numbers, which is zero in about 40 % of the requests.
    private const int KeptFactors = 3;
    private const int KeptRecords = 12;

    private static readonly Choice LongestPauseMs = new("delete-records", 60, "300", "4000");

    private readonly long[] _requested = new long[TrimmedTopic.Partitions];

    public ConfirmedDeletions Confirmed { get; } = new(context);

    /// <summary>The highest offset of any request, with or without an answer.</summary>
    public long RequestedBelow(int partition) => _requested[partition];

    public async Task RunAsync()
    {
        var client = new ClusterClient(context, context.NextClient(), "deleter");
        while (!context.IsEnding && context.Choices.Number(LongestPauseMs) is { } pauseMs)
        {
            await client.PauseAsync(ShortestPauseMs, pauseMs);
            int partition = client.Random.Next(TrimmedTopic.Partitions);
            if (await new PartitionReader(client, TrimmedTopic.Name, partition).FindEndAsync() is { } end)
            {
                int kept = client.Random.Next(KeptFactors) * client.Random.Next(KeptRecords);
                await DeleteAsync(client, partition, Math.Max(0, end - kept));
            }
        }
    }

    private async Task DeleteAsync(ClusterClient client, int partition, long offset)
    {
        _requested[partition] = Math.Max(_requested[partition], offset);
        int leader = await client.FindLeaderAsync(TrimmedTopic.Name, partition);
        var request = new DeleteRecordsRequest
        {
            TimeoutMs = TimeoutMs,
            Topics = [new() { Name = TrimmedTopic.Name, Partitions = [new() { PartitionIndex = partition, Offset = offset }] }],
        };
        Confirmed.Begin(partition, offset, leader);
        using PeerResult<DeleteRecordsResponse> answer = await client.AskAsync(leader, ClusterClient.Request(request));
        Confirmed.End(isConfirmed: answer.IsAnswered && answer.Response.Topics[0].Partitions[0].ErrorCode == ErrorCode.None);
    }
}
