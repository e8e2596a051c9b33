using Compat.Brokers.Clients;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Operations.Records;
using Compat.Operations.Sending;
using Compat.Schemas.Formats;
using Compat.Schemas.Remote;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;
using Compat.Wire;

namespace Compat.Web.Console.Records.Sending;

/// <summary>Runs a <see cref="WritePlan"/> for a request, and answers it.</summary>
internal static class RecordImporter
{
    /// <summary>The records are read several times, and must be new objects each time. The caution is the first warning.</summary>
    public static async Task SendAsync(
        ConsoleCall call, ConsoleWriteTarget target, WriteOptions options, string? caution, Func<WriteWarnings, IEnumerable<RecordLine>> read)
    {
        target.DemandWritable();
        List<string> lines = [];
        List<string> notes = [];
        var warnings = new WriteWarnings((line, text) => lines.Add($"Line {line}: {text}"), options.File.Spell)
        {
            Inform = notes.Add,
            Allowed = options.Allowed,
        };
        var plan = new WritePlan(target, options, warnings, call.NowMs, call.Aborted);
        await Worker.Compute(() => Check(() =>
        {
            plan.Check(read(warnings));
            return plan;
        }));
        if (plan.Count + plan.Skipped == 0)
        {
            throw ConsoleException.BadRequest("""The body has no record. One looks like {"key":"42","value":"hello"}.""");
        }

        List<string> allWarnings = caution is null ? lines : [caution, .. lines];
        string[] details = [.. plan.Describe(), .. notes, .. allWarnings];
        call.Expect("The topic's schema, its partitions or the warnings", $"{target.Partitions} {string.Join(' ', details)}");
        var reply = new SendReply(target.Topic, plan.Count, plan.Skipped)
        {
            Partitions = plan.Partitions.ToDictionary(),
            Warnings = allWarnings.Count > 0 ? allWarnings : null,
        };
        if (!call.DryRun)
        {
            if (target.CreatesTopic)
            {
                await CreateTopicAsync(call.Client, target.Topic, PartitionsOf(target, plan));
            }

            ImportResult result = await Worker.Compute(
                () => RecordImport.Apply(call.Client, target.Topic, plan, plan.Write(read(warnings))));
            ThrowIfFailed(result.Tally, plan);
            reply = reply with { Records = [.. result.First.Select(each => new RecordPlace(each.Partition.Partition, each.Offset))] };
        }

        string[] sentences = [Summarize(target, plan, lines.Count > 0 ? null : plan.First), .. details];
        List<string>? command = SendCommand.Of(target.Topic, plan, plan.First, options, call.Bootstrap);
        await call.ReplyPlanAsync(string.Join(' ', sentences), command, reply, RecordJson.Default.SendReply);
    }

    /// <summary>Runs a step before the first record is sent, and turns its errors into the console's.</summary>
    public static T Check<T>(Func<T> step)
    {
        try
        {
            return step();
        }
        catch (LineException e)
        {
            throw ConsoleException.Of(e.Error, $"{e.Message} Nothing was sent.", e.Setting);
        }
        catch (Exception e) when (e is IOException or SchemaException)
        {
            throw ConsoleException.BadRequest(e.Message);
        }
        catch (RegistryClientException e) when (e.Status == 403)
        {
            throw new ConsoleException(403, "SCHEMA_REGISTRY_ERROR", e.Message);
        }
        catch (RegistryClientException e)
        {
            throw ConsoleException.Unavailable(e.Message);
        }
    }

    private static int PartitionsOf(ConsoleWriteTarget target, WritePlan plan) => Math.Max(target.Partitions, plan.NeededPartitions);

    private static string Summarize(ConsoleWriteTarget target, WritePlan plan, RecordLine? first)
    {
        string records = Wording.Count(plan.Count, "record");
        string sentence = target.CreatesTopic
            ? $"Create the topic {target.Topic} with {Wording.Count(PartitionsOf(target, plan), "partition")}, and send {records} to it."
            : $"Send {records} to {target.Topic}.";
        if (plan.Count != 1 || first is not { Value.Bytes: null } || !target.Rules.IsCompacted)
        {
            return sentence;
        }

        string where = first.Partition is { } partition && target.Partitions > 1 ? $" in partition {partition}" : "";
        return $"{sentence} It has no value, so it deletes its key{where}.";
    }

    private static async Task CreateTopicAsync(KafkaClient client, string topic, int partitions)
    {
        try
        {
            await client.CreateTopicAsync(topic, partitions);
        }
        catch (KafkaException e) when (e.Error == ErrorCode.TopicAlreadyExists)
        {
            // Another request was quicker.
        }
    }

    private static void ThrowIfFailed(DeliveryTally tally, WritePlan plan)
    {
        if (tally.Error is not { } error)
        {
            return;
        }

        bool lacksReplicas = error.Error is ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend;
        string count = $"The broker has acknowledged {tally.Delivered} of {Wording.Count(plan.Count, "record")}.";
        throw ConsoleException.Of(error.Error, $"{error.Message.TrimEnd('.')}. {count}", lacksReplicas ? "min.insync.replicas" : null);
    }
}
