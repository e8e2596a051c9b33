using System.Text.Json.Nodes;
using Compat.Brokers.Tests.Hosting;
using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Brokers.Tests.Transactions.Recordings;

/// <summary>The topics of a recording, with what other recordings, or requests that were left out, had written to them.</summary>
internal static class RecordedTopics
{
    private static readonly string[] TopicFields = ["name", "topic", "topicId"];
    private static readonly string[] PartitionFields = ["partitionIndex", "index", "partition"];

    /// <summary>Creates the topics: those with partitions of which an answer says something else than that they are unknown.</summary>
    public static async Task CreateAsync(Recording recording, MemoryBroker broker, Counterparts counterparts)
    {
        var topics = new Dictionary<string, int>();
        var begun = new HashSet<(string, int)>();
        var records = new List<Action>();
        foreach (RecordedRequest request in recording.Requests.Where(request => request.Answer is not null))
        {
            Find(request.Answer!["body"], null, (name, partition) =>
            {
                string topic = recording.TopicIds.GetValueOrDefault(name, name);
                topics[topic] = Math.Max(topics.GetValueOrDefault(topic), (int)(partition["partitionIndex"] ?? partition["index"] ?? partition["partition"])! + 1);
                if (request.Api is "Produce" or "Fetch" or "WriteTxnMarkers" && begun.Add((topic, (int)(partition["partitionIndex"] ?? partition["index"])!)))
                {
                    records.Add(() => Fill(broker, topic, partition, request, counterparts));
                }
            });
        }

        foreach ((string topic, int partitions) in topics.Where(topic => !TopicName.IsInternal(topic.Key)))
        {
            await broker.CreateTopicAsync(topic, partitions);
        }

        records.ForEach(write => write());
    }

    private static void Find(JsonNode? node, string? topic, Action<string, JsonObject> found)
    {
        if (node is JsonArray elements)
        {
            foreach (JsonNode? element in elements)
            {
                Find(element, topic, found);
            }
        }
        else if (node is JsonObject fields)
        {
            topic = TopicFields.Select(name => fields[name]).FirstOrDefault(value => value is JsonValue) is { } named ? (string)named! : topic;
            ErrorCode error = (ErrorCode)(int)(fields["errorCode"] ?? fields["partitionErrorCode"] ?? 0);
            if (topic is not null && Array.Exists(PartitionFields, name => fields[name] is not null)
                && error is not (ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId or ErrorCode.InvalidTopicException or ErrorCode.TopicAuthorizationFailed))
            {
                found(topic, fields);
            }

            foreach ((string _, JsonNode? value) in fields)
            {
                Find(value, topic, found);
            }
        }
    }

    /// <summary>Writes what a partition has before the recording first writes to it, or reads it.</summary>
    private static void Fill(MemoryBroker broker, string topic, JsonObject answer, RecordedRequest request, Counterparts counterparts)
    {
        int index = (int)(answer["partitionIndex"] ?? answer["index"])!;
        Assert.True(broker.Parts.Partitions.TryGet(topic, index, out Partition? partition));
        for (long offset = 0; offset < (long)(answer["baseOffset"] ?? -1L); offset++)
        {
            partition.AppendAsLeader(RecordedMessage.ToBatch("of another recording", broker.Time.GetUtcNow().ToUnixTimeMilliseconds()), -1, AppendOrigin.Client);
        }

        foreach (JsonNode batch in request.AnsweredBatches.Where(batch => ((string)batch["topic"]!, (int)batch["partition"]!) == (topic, index)))
        {
            (long producerId, short epoch) = (counterparts.ProducerId((long)batch["producerId"]!), (short)batch["producerEpoch"]!);
            if ((bool)batch["control"]!)
            {
                bool isCommitted = (string)batch["records"]![0]!["controlType"]! == "COMMIT";
                partition.EndTransaction(new TransactionEnd(producerId, epoch, 0, isCommitted, TransactionVersion: 0));
                continue;
            }

            if ((bool)batch["transactional"]!)
            {
                partition.Log.BeginVerification(producerId, epoch, bumpsEpoch: false, out TransactionVerification? verification);
                if (verification is not null)
                {
                    partition.Log.EndVerification(verification, isVerified: true);
                }
            }

            partition.AppendAsLeader(RecordedMessage.ToBatch(batch, producerId, broker.Time.GetUtcNow().ToUnixTimeMilliseconds()), -1, AppendOrigin.Client);
        }
    }
}
