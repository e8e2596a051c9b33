using Compat.Brokers.Clients;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Operations.Records;
using Compat.Operations.Sending;
using Compat.Schemas.Remote;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;
using Compat.Wire;

namespace Compat.Web.Console.Records.Sending;

/// <summary>Runs a <see cref="RecordImport"/> for a request, and answers it.</summary>
internal static class RecordImporter
{
    public static async Task SendAsync(
        ConsoleCall call, string topic, Func<IEnumerable<RecordLine>> read, IEnumerable<string>? warnings = null)
    {
        var target = new SendPlan(call, topic);
        var import = new RecordImport(topic, read, new RecordEncoder(new CallSchemas(call).Schemas, topic))
        {
            KeepsPartitions = call.Flag("keepPartitions", fallback: true),
            KeepsTimestamps = call.Flag("keepTimestamps", fallback: true),
        };
        ImportPlan plan = await Worker.Compute(() => Check(() => import.Plan(target.Add, call.Aborted)));
        if (plan.Count + plan.Skipped == 0)
        {
            throw ConsoleException.BadRequest("""The body has no record. One looks like {"key":"42","value":"hello"}.""");
        }

        if (!target.CreatesTopic && target.Partitions > 1)
        {
            target.TombstoneWarning = await Worker.Compute(() => import.PlaceTombstones(call.Client, call.Host.Time, call.Aborted));
        }

        var reply = new SendReply(topic, plan.Count, plan.Skipped);
        if (!call.DryRun)
        {
            KafkaClient client = call.Client;
            if (target.CreatesTopic)
            {
                await CreateTopicAsync(client, target);
            }

            ImportResult result = await Worker.Compute(() => import.Apply(client, plan));
            ThrowIfFailed(result.Tally, plan);
            reply = reply with { Records = [.. result.First.Select(each => new RecordPlace(each.Partition.Partition, each.Offset))] };
        }

        string sentence = string.Join(' ', (warnings ?? []).Prepend(target.Sentence(plan)));
        await call.ReplyPlanAsync(sentence, target.Command(plan, call.Bootstrap), reply, RecordJson.Default.SendReply);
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
            throw ConsoleException.Of(ErrorCode.InvalidRecord, $"{e.Message} Nothing was sent.");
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

    private static async Task CreateTopicAsync(KafkaClient client, SendPlan target)
    {
        try
        {
            await client.CreateTopicAsync(target.Topic, target.Partitions);
        }
        catch (KafkaException e) when (e.Error == ErrorCode.TopicAlreadyExists)
        {
            // Another request was quicker.
        }
    }

    private static void ThrowIfFailed(DeliveryTally tally, ImportPlan plan)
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
