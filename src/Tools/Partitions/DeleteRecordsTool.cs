using System.Text.Json;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;
using Result = Compat.Client.Cluster.PartitionResult<Compat.Wire.Messages.DeleteRecordsResponse.DeleteRecordsPartitionResult>;

namespace Compat.Tools.Partitions;

/// <summary>kafka-delete-records.</summary>
internal static class DeleteRecordsTool
{
    public static Command Declare() => new(Dialect.Jopt, "Deletes the records of partitions up to an offset.", RunAsync)
    {
        Options =
        [
            Connection.BootstrapServer().Required(),
            Connection.CommandConfig(),
            Option.Value("offset-json-file", "FILE", """the first offsets to keep, as {"partitions":[{"topic":"orders","partition":0,"offset":5}]}; -1 deletes all records""").Required(),
            Option.Output(),
        ],
        OnFailure = AdminCalls.Report,
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        List<JsonElement> entries = JsonFile.ReadList(run, "offset-json-file", "partitions") ?? throw new ToolException("Missing partitions field");
        Dictionary<TopicPartition, long> offsets = [];
        entries.ForEach(entry => offsets[entry.AsPartition()] = entry.Get("offset").AsLong());
        JsonFile.RefuseDuplicates(entries.Select(entry => entry.AsPartition().ToString()), "Offset json file contains duplicate topic partitions: {0}");
        KafkaClient client = await run.ConnectAsync();
        run.Out.WriteLine("Executing records delete operation");
        Dictionary<TopicPartition, Result> results = [];
        ToolException? failure = null;
        try
        {
            results = await client.DeleteRecordsAsync(offsets.Keys, partition => offsets[partition]);
        }
        catch (KafkaException e)
        {
            failure = ToolException.From(e, "deleteRecords");
        }

        run.Out.WriteLine("Records delete operation completed:");
        int exitCode = 0;
        foreach (TopicPartition partition in offsets.Keys.Sorted())
        {
            ToolException? error = failure ?? (results[partition].Error is not ErrorCode.None and var code ? ToolException.Of(code) : null);
            long? start = error is null ? results[partition].Value!.LowWatermark : null;
            run.Print(
                $"partition: {partition}\t{(error is null ? $"low_watermark: {start}" : $"error: {error.WithClass}")}",
                new() { ["topic"] = partition.Topic, ["partition"] = partition.Partition, ["lowWatermark"] = start, ["error"] = error?.Message });
            if (error is not null)
            {
                run.LogError($"DeleteRecords request for topic partition {partition} failed due to an unexpected error {error.Error.KafkaName()}");
                exitCode = run.LenientExitCode;
            }
        }

        return exitCode;
    }
}
