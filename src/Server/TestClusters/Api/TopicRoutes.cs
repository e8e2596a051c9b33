using Compat.Client.Producing;
using Compat.Operations.Records;
using Compat.Operations.Sending;
using Compat.Schemas.Formats;
using Compat.Schemas.Parsing;
using Compat.Schemas.Remote;
using Compat.Testing;
using Compat.Testing.Cluster;
using Compat.Web.Control;
using static Compat.Server.TestClusters.Api.RequestValues;

namespace Compat.Server.TestClusters.Api;

/// <summary>Topics, their records and their schemas.</summary>
internal static class TopicRoutes
{
    public static void Add(ControlRoutes routes)
    {
        routes.Command<NewTopicRequest>("create-topic", CreateAsync);
        routes.Command<TopicRequest>("compact", (cluster, request) => TopicOf(cluster, request.Topic).CompactAsync());
        routes.Query<SendRequest>("send", SendAsync);
        routes.Query<SchemaRequest>("register-schema", Register);
        routes.Query<TopicRequest>("read", async (cluster, request) =>
            RecordJson.ToReply(await TopicOf(cluster, request.Topic).ReadAsync()));
        routes.Query<CountExpectation>("expect-count", ExpectCountAsync);
        routes.Query<RecordExpectation>("expect-record", async (cluster, request) =>
            RecordJson.ToReply(await TopicOf(cluster, request.Topic).ExpectAsync(new RecordPattern(request), Within(request.WithinMs))));
        routes.Command<RecordExpectation>("expect-no-record", ExpectNoneAsync);
    }

    public static Task CreateAsync(HostedCluster cluster, NewTopicRequest request)
    {
        CheckRange("partitions", request.Partitions, 1);
        CheckRange("replicas", request.Replicas, 1, short.MaxValue);
        Dictionary<string, string> settings = RequestValues.Settings(request.Settings);
        return cluster.Kafka.CreateTopicAsync(request.Topic, request.Partitions ?? 1, request.Replicas, settings);
    }

    private static KafkaTopic TopicOf(HostedCluster cluster, string name) => new(cluster.Kafka, name) { DecodesRecords = true };

    private static async Task<Reply> SendAsync(HostedCluster cluster, SendRequest request)
    {
        CheckRange("partition", request.Partition, 0);
        CheckRange("timestamp", request.Timestamp, 0, long.MaxValue);
        RecordLine line = RecordJson.Parse(request.Key, request.Value, request.Headers);
        line.Partition = request.Partition;
        line.Timestamp = request.Timestamp;
        line.Key.Subject = request.KeySubject;
        line.Key.Message = request.KeyMessage;
        line.Value.Subject = request.ValueSubject;
        line.Value.Message = request.ValueMessage;
        new RecordEncoder(ClusterRegistry.OpenSchemas(cluster.Kafka), request.Topic).Encode(line);
        KeyHash hash = cluster.Kafka.Config.Seed.Partitioner == "consistent_random" ? KeyHash.Crc32 : KeyHash.Murmur2;
        Delivery delivery = await TopicOf(cluster, request.Topic).AppendAsync(line.ToRecord(request.Topic), hash);
        return new SendReply(delivery.Partition.Partition, delivery.Offset);
    }

    private static SchemaReply Register(HostedCluster cluster, SchemaRequest request)
    {
        SchemaType type = SchemaParser.TypeNamed(request.Type?.ToUpperInvariant() ?? "AVRO")
            ?? throw ControlException.Invalid("type must be AVRO, JSON or PROTOBUF.");
        var schema = new RemoteSchema(type, TextOf(request.Schema))
        {
            References = request.References is { } references ? RemoteSchema.ReadReferences(references) : [],
        };
        return new SchemaReply(ClusterRegistry.OpenSchemas(cluster.Kafka).Client.Register(request.Subject, schema, normalize: false).Id);
    }

    private static async Task<Reply> ExpectCountAsync(HostedCluster cluster, CountExpectation request)
    {
        CheckRange("count", request.Count, 0);
        TimeSpan? within = Within(request.WithinMs);
        if (request.Count == 0)
        {
            // Retention runs shortly after a jump of the clock.
            await new Patience(within).UntilAsync(async () => (await TopicOf(cluster, request.Topic).ReadAsync()).Count == 0);
        }

        return RecordJson.ToReply(await TopicOf(cluster, request.Topic).ShouldHaveAsync(request.Count, within));
    }

    private static Task ExpectNoneAsync(HostedCluster cluster, RecordExpectation request)
    {
        TimeSpan during = Within(request.WithinMs) ?? throw ControlException.Invalid("The member withinMs is missing.");
        return TopicOf(cluster, request.Topic).ExpectNoneAsync(new RecordPattern(request), during);
    }
}
