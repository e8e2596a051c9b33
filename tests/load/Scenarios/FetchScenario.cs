using System.Diagnostics;
using Compat.Load.Model;
using Compat.Load.Protocol;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Load.Scenarios;

/// <summary>Consumers that fetch all partitions from one broker repeatedly. They read only batch headers, so they cost little beyond receiving.</summary>
internal sealed class FetchScenario : Scenario
{
    // The newest version that the bare server offers.
    private const short Version = 11;

    // The default limits of Kafka's clients.
    private const int PartitionBytes = 1 << 20;
    private const int ResponseBytes = 50 << 20;

    private readonly Step _fetched;
    private string _topic = "";
    private int _partitions;

    public FetchScenario() => _fetched = AddStep("fetched");

    public override string Name => "fetch";

    public override string Summary => "fetch --partitions 1 --batch 1000000 --size 1024 --records 400000: bare fetches of 1 MiB per partition, from the page cache";

    public override async Task PrepareAsync(LoadContext context)
    {
        _partitions = context.Options.Number("partitions", 1);
        _topic = await Topics.CreateAsync(context, _partitions);
        var payload = Topics.Payload(context.Options.Number("size", 1024));
        var perBatch = Math.Max(1, context.Options.Number("batch", 1_000_000) / payload.Length);
        using var connection = await KafkaConnection.OpenAsync(context.BootstrapServers);
        var metadata = await connection.SendAsync(new MetadataRequest { Topics = [new() { Name = _topic }] });
        var batch = Topics.Batch(payload, perBatch);
        var perPartition = Math.Max(1, context.Options.Number("records", 400_000) / _partitions);
        for (var partition = 0; partition < _partitions; partition++)
        {
            var request = connection.Encode(Topics.Produce(metadata.Topics[0], [partition], batch));
            for (var written = 0; written < perPartition; written += perBatch)
            {
                var response = await connection.SendAsync(request);
                ThrowIfFailed(response.Responses[0].PartitionResponses[0].ErrorCode);
            }
        }
    }

    public override Task RunAsync(LoadContext context, int copy)
    {
        // The headers and the last batch can exceed the limit.
        using var connection = new PolledConnection(context.BootstrapServers, ResponseBytes + (2 * PartitionBytes));
        var positions = Enumerable.Range(0, _partitions)
            .Select(index => new FetchRequest.FetchPartition { Partition = index, PartitionMaxBytes = PartitionBytes })
            .ToArray();

        // Each request names only the partitions that fit into its response, so that all of them are read.
        var groups = positions.Chunk(ResponseBytes / PartitionBytes).ToArray();
        for (var i = 0; !context.Stop.IsCancellationRequested; i = (i + 1) % groups.Length)
        {
            var started = Stopwatch.GetTimestamp();
            foreach (var data in Fetch(connection, groups[i]).Responses[0].Partitions)
            {
                Advance(positions[data.PartitionIndex], data);
            }

            _fetched.RecordLatency(started);
        }

        return Task.CompletedTask;
    }

    public override Task CleanAsync(LoadContext context) => Topics.DeleteAsync(context, _topic);

    private FetchResponse Fetch(PolledConnection connection, FetchRequest.FetchPartition[] partitions)
    {
        var request = new FetchRequest { MaxWaitMs = 500, MinBytes = 1, MaxBytes = ResponseBytes, Topics = [new() { Topic = _topic, Partitions = [.. partitions] }] };
        var encoded = new EncodedRequest<FetchResponse>(RequestFrame.Encode(new RequestHeader(ApiKey.Fetch, Version, 1, Name), request), ApiKey.Fetch, Version);
        connection.Send(encoded.Frame);
        while (true)
        {
            if (connection.TryReceive(out var body))
            {
                return encoded.Decode(body);
            }
        }
    }

    private void Advance(FetchRequest.FetchPartition position, FetchResponse.PartitionData data)
    {
        ThrowIfFailed(data.ErrorCode);
        var next = position.FetchOffset;
        long bytes = 0;
        foreach (var batch in new RecordBatches(data.Records.Memory))
        {
            next = batch.NextOffset;
            bytes += batch.SizeInBytes;
        }

        _fetched.Add((int)(next - position.FetchOffset), bytes);
        position.FetchOffset = next < data.HighWatermark ? next : 0;
    }

    private void ThrowIfFailed(ErrorCode error)
    {
        if (error != ErrorCode.None)
        {
            throw new InvalidOperationException($"{_topic}: {error}");
        }
    }
}
