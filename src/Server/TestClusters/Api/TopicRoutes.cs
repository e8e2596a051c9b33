using Compat.Client.Producing;
using Compat.Schemas.Formats;
using Compat.Schemas.Parsing;
using Compat.Schemas.Remote;
using Compat.Testing;
using Compat.Testing.Cluster;
using Compat.Testing.Records;
using Compat.Web.Control;
using static Compat.Server.TestClusters.Api.RequestValues;

namespace Compat.Server.TestClusters.Api;

/// <summary>Topics, their records and their schemas.</summary>
internal static class TopicRoutes
{
    public static void Add(ControlRoutes routes)
    {
        routes.Command<NewTopicRequest>("create-topic", CreateAsync);
        routes.Command<TopicRequest>("compact", (cluster, request) => cluster.Kafka.Topic(request.Topic).CompactAsync());
        routes.Query<SendRequest>("send", SendAsync);
        routes.Query<SchemaRequest>("register-schema", Register);
        routes.Query<ReadRequest>("read", async (cluster, request) =>
            new RecordsReply(await RecordsOf(cluster, request.Topic, request.Partition, request.From, request.Until).ReadAsync()));
        routes.Query<TopicRequest>("end-offsets", async (cluster, request) => new EndOffsetsReply(await RecordsOf(cluster, request.Topic).FindEndsAsync()));
        routes.Query<CountExpectation>("expect-count", ExpectCountAsync);
        routes.Query<RecordExpectation>("expect-record", (cluster, request) =>
            SearchAsync(cluster, request, async (records, wanted) => RecordJson.ToReply(await records.ExpectAsync(wanted, Within(request.WithinMs)))));
        routes.Query<RecordExpectation>("expect-no-record", ExpectNoneAsync);
        routes.Query<ScanRequest>("continue-scan", (cluster, request) => cluster.Scans.ContinueAsync(request));
    }

    public static Task CreateAsync(HostedCluster cluster, NewTopicRequest request)
    {
        CheckRange("partitions", request.Partitions, 1);
        CheckRange("replicas", request.Replicas, 1, short.MaxValue);
        Dictionary<string, string> settings = RequestValues.Settings(request.Settings);
        return cluster.Kafka.CreateTopicAsync(request.Topic, request.Partitions ?? 1, request.Replicas, settings);
    }

    private static TopicAssertions RecordsOf(
        HostedCluster cluster, string topic, int? partition = null, IReadOnlyList<long>? from = null, IReadOnlyList<long>? until = null)
    {
        CheckRange("partition", partition, 0);
        CheckRange("An offset in from", from?.DefaultIfEmpty().Min(), 0, long.MaxValue);
        CheckRange("An offset in until", until?.DefaultIfEmpty().Min(), 0, long.MaxValue);
        return new TopicAssertions(cluster.Kafka, new TopicRange(topic) { Partition = partition, From = from ?? [], Until = until }, decodesAll: true);
    }

    private static async Task<Reply> SendAsync(HostedCluster cluster, SendRequest request)
    {
        CheckRange("partition", request.Partition, 0);
        CheckRange("timestamp", request.Timestamp, 0, long.MaxValue);
        ProducerRecord record = await new SentRecord(cluster.Kafka, request).EncodeAsync();
        Delivery delivery = await cluster.Kafka.Topic(request.Topic).AppendAsync(record, KeyHash.Murmur2);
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
        TopicAssertions topic = RecordsOf(cluster, request.Topic, request.Partition, request.From);
        if (request.Count == 0)
        {
            // Retention runs shortly after a jump of the clock.
            await new Patience(within).UntilAsync(async () => (await topic.ReadAsync(maxKeptBytes: 0)).Count == 0);
        }

        CountedRecords records = await topic.ExpectCountAsync(request.Count, within);
        return request.Lazy == true && records.IsLarge
            ? new LargeCountReply(Records: null, records.Reader.Covered.Until!, records.Bytes)
            : new RecordsReply(records);
    }

    private static Task<Reply> ExpectNoneAsync(HostedCluster cluster, RecordExpectation request)
    {
        TimeSpan during = Within(request.WithinMs) ?? throw ControlException.Invalid("The member withinMs is missing.");
        return SearchAsync(cluster, request, async (records, unwanted) =>
        {
            await records.ExpectNoneAsync(unwanted, during);
            return new Reply();
        });
    }

    private static Task<Reply> SearchAsync(HostedCluster cluster, RecordExpectation request, Func<TopicAssertions, WantedRecord, Task<Reply>> expect)
    {
        TopicAssertions records = RecordsOf(cluster, request.Topic, request.Partition, request.From);
        WantedRecord wanted = RecordPattern.Read(request);
        return request.Where is null
            ? expect(records, wanted)
            : cluster.Scans.StartAsync(request.Where, condition => expect(records, wanted with { Condition = condition }));
    }
}
