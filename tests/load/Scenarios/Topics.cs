using Compat.Load.Librdkafka;
using Compat.Load.Model;
using Compat.Load.Protocol;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Load.Scenarios;

/// <summary>Makes and removes the topic a scenario works on.</summary>
internal static class Topics
{
    private const int TimeoutMs = 60_000;

    /// <summary>
    /// The topic given by <c>--topic</c>, which is used as it is, or a new one of <paramref name="partitions"/>
    /// partitions. A broker that cannot create topics (librdkafka's mock) is left to create it on first use. The end of the name
    /// tells the topics of a scenario apart.
    /// </summary>
    public static async Task<string> CreateAsync(LoadContext context, int partitions, string ending = "")
    {
        var given = context.Options.Text("topic", "");
        if (given.Length > 0)
        {
            return given + ending;
        }

        var name = context.RunName + ending;

        using var connection = await KafkaConnection.OpenAsync(context.BootstrapServers);
        if (!connection.Offers(ApiKey.CreateTopics))
        {
            // Created by the first record instead.
            return name;
        }

        var response = await connection.SendAsync(new CreateTopicsRequest
        {
            TimeoutMs = TimeoutMs,
            Topics =
            [
                new CreateTopicsRequest.CreatableTopic
                {
                    Name = name,
                    NumPartitions = partitions,
                    ReplicationFactor = (short)context.Options.Number("replication", 1),
                    Configs = [.. context.Options.TopicSettings.Select(setting =>
                        new CreateTopicsRequest.CreatableTopicConfig { Name = setting.Key, Value = setting.Value })],
                },
            ],
        });
        if (response.Topics[0] is { ErrorCode: not ErrorCode.None } refused)
        {
            throw new InvalidOperationException($"{refused.Name}: {refused.ErrorCode} {refused.ErrorMessage}");
        }

        return name;
    }

    /// <summary>Removes the topic unless it was given.</summary>
    public static async Task DeleteAsync(LoadContext context, string topic)
    {
        if (topic.Length == 0 || context.Options.Text("topic", "").Length > 0 || context.Options.Flag("keep"))
        {
            return;
        }

        using var connection = await KafkaConnection.OpenAsync(context.BootstrapServers);
        if (connection.Offers(ApiKey.DeleteTopics))
        {
            await connection.SendAsync(new DeleteTopicsRequest
            {
                TimeoutMs = TimeoutMs,
                TopicNames = [topic],
                Topics = [new DeleteTopicsRequest.DeleteTopicState { Name = topic }],
            });
        }
    }

    /// <summary>Writes so many records, which a scenario is to read.</summary>
    /// <exception cref="InvalidOperationException">Not all of them were acknowledged.</exception>
    public static void Write(LoadContext context, string topic, int partitions, long records, byte[] payload, params (string Name, string Value)[] settings)
    {
        var written = new Step("written");
        using (var producer = new NativeProducer(ClientSettings(context, [("acks", "1"), ("linger.ms", "20"), .. settings]), topic, written))
        {
            for (long i = 0; i < records; i++)
            {
                producer.Produce((int)(i / 1024 % partitions), payload, 0);
            }
        }

        if (written.Count != records)
        {
            throw new InvalidOperationException($"only {written.Count} of {records} records were written: {written.LastFailure}");
        }
    }

    /// <summary>A batch of records with the same value.</summary>
    public static byte[] Batch(byte[] payload, int records)
    {
        using var batch = new RecordBatchBuilder();
        for (var i = 0; i < records; i++)
        {
            batch.Append(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), null, payload);
        }

        return batch.Build();
    }

    /// <summary>A request that produces the same records to each of the partitions, acknowledged by the leader.</summary>
    public static ProduceRequest Produce(MetadataResponse.MetadataResponseTopic topic, IEnumerable<int> partitions, byte[] records) => new()
    {
        Acks = 1,
        TimeoutMs = 10_000,
        TopicData =
        [
            new ProduceRequest.TopicProduceData
            {
                Name = topic.Name!,
                TopicId = topic.TopicId,
                PartitionData = [.. partitions.Select(partition => new ProduceRequest.PartitionProduceData { Index = partition, Records = records })],
            },
        ],
    };

    /// <summary>The client settings every scenario starts from, with those of the command line over them.</summary>
    public static Dictionary<string, string> ClientSettings(LoadContext context, params (string Name, string Value)[] settings)
    {
        var all = new Dictionary<string, string>(StringComparer.Ordinal) { ["bootstrap.servers"] = context.BootstrapServers };
        foreach (var (name, value) in settings)
        {
            all[name] = value;
        }

        foreach (var (name, value) in context.Options.ClientSettings)
        {
            all[name] = value;
        }

        return all;
    }

    /// <summary>A value that does not compress away, the same in every run.</summary>
    public static byte[] Payload(int bytes)
    {
        var payload = new byte[bytes];
        new Random(42).NextBytes(payload);
        return payload;
    }
}
