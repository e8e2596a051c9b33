using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Brokers.Configuration;

/// <summary>The settings for seed data.</summary>
public sealed class SeedConfig(SettingReader read)
{
    public const string FromSetting = "init.from";

    public const string TopicsSetting = "create.topics";

    public IReadOnlyList<string> From { get; } = read.Path.List(FromSetting, "", null,
        "Files and folders with topics, users, records or saved states. They are loaded before the listeners open. --from replaces this list.");

    public string Topics { get; } = read.Text(TopicsSetting, "", null,
        "Topics to create before the listeners open, as name:partitions:replicas:cleanup.policy, separated by commas or line breaks. Only the name is required.")!;

    public string Partitioner { get; } = read.Text("init.partitioner", "murmur2_random",
        OneOf("consistent_random", "murmur2_random", "fnv1a_random"),
        "How the key of a loaded record selects its partition: consistent_random as in Confluent.Kafka and librdkafka, "
        + "murmur2_random as in Java clients, or fnv1a_random as in sarama and kafka-go's Hash.")!;
}
