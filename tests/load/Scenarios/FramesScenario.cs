using System.Diagnostics;
using Compat.Load.Model;
using Compat.Load.Protocol;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Load.Scenarios;

/// <summary>
/// Produce requests that are encoded before anything counts, one after the other on each connection: what the broker can take, where a
/// real client would be busy with sorting records into partitions.
/// </summary>
internal sealed class FramesScenario : Scenario
{
    private const int FrameBytes = 1_000_000;
    private readonly Step _acknowledged;
    private string _topic = "";

    public FramesScenario() => _acknowledged = AddStep("acknowledged");

    public override string Name => "frames";

    public override string Summary => "frames --partitions 10000 --together 64 --size 1024: ready-made produce requests of 1 MB for so many partitions each";

    public override async Task PrepareAsync(LoadContext context) => _topic = await Topics.CreateAsync(context, context.Options.Number("partitions", 1));

    public override async Task RunAsync(LoadContext context, int copy)
    {
        using var connection = await KafkaConnection.OpenAsync(context.BootstrapServers);
        var metadata = await connection.SendAsync(new MetadataRequest { Topics = [new() { Name = _topic }] });
        var partitions = metadata.Topics[0].Partitions.Count;
        var together = Math.Min(context.Options.Number("together", 1), partitions);
        var payload = Topics.Payload(context.Options.Number("size", 1024));
        var records = Math.Max(1, FrameBytes / together / payload.Length);

        // Each connection has partitions of its own, if there are enough.
        var bytes = Topics.Batch(payload, records);
        var groups = Enumerable.Range(0, partitions).Chunk(together).ToArray();
        var requests = groups.Where((_, i) => i % Math.Min(groups.Length, context.Simulation.Copies) == copy % groups.Length)
            .Select(group => connection.Encode(Topics.Produce(metadata.Topics[0], group, bytes)))
            .ToArray();
        for (var i = 0; !context.Stop.IsCancellationRequested; i = (i + 1) % requests.Length)
        {
            var started = Stopwatch.GetTimestamp();
            var response = await connection.SendAsync(requests[i]);
            foreach (var partition in response.Responses[0].PartitionResponses)
            {
                if (partition.ErrorCode != ErrorCode.None)
                {
                    _acknowledged.Fail(partition.ErrorCode.ToString());
                    continue;
                }

                _acknowledged.Add(records, (long)records * payload.Length);
            }

            _acknowledged.RecordLatency(started);
        }
    }

    public override Task CleanAsync(LoadContext context) => Topics.DeleteAsync(context, _topic);
}
