namespace Compat.Checking.Histories;

/// <summary>A client library. Its marks appear in its software name, its default client id or the name of its assignor.</summary>
internal sealed record ClientLibrary(string Name, params string[] Marks)
{
    public static readonly ClientLibrary Librdkafka = new("librdkafka", "rdkafka", "confluent-kafka");
    public static readonly ClientLibrary Dotnet = new("Confluent.Kafka", "confluent-kafka-dotnet");
    public static readonly ClientLibrary Java = new("Java", "apache-kafka-java");
    public static readonly ClientLibrary Streams = new("Kafka Streams", "-StreamThread-");
    public static readonly ClientLibrary Spring = new("Spring Kafka");
    public static readonly ClientLibrary KafkaJs = new("KafkaJS", "kafkajs", "RoundRobinAssigner");
    public static readonly ClientLibrary KafkaPython = new("kafka-python", "kafka-python");
    public static readonly ClientLibrary Aiokafka = new("aiokafka", "aiokafka");
    public static readonly ClientLibrary Sarama = new("sarama", "sarama");
    public static readonly ClientLibrary KafkaGo = new("kafka-go", "segmentio/kafka-go");
    public static readonly ClientLibrary FranzGo = new("franz-go", "[kgo]");

    // A library comes before those whose marks it also has.
    private static readonly ClientLibrary[] Recognized =
        [Dotnet, Librdkafka, Streams, Java, KafkaJs, Aiokafka, KafkaPython, Sarama, KafkaGo, FranzGo];

    public static ClientLibrary? Recognize(string software, string? clientId, string? assignor)
    {
        string names = $"[{software}] [{clientId}] [{assignor}]";
        return Array.Find(Recognized, library => library.Marks.Any(mark => names.Contains(mark, StringComparison.Ordinal)));
    }

    /// <summary>Spring's requests are those of the Java client, so only its log reveals it.</summary>
    public ClientLibrary Refine(string log)
    {
        bool namesSpring = log.Contains("springframework.kafka", StringComparison.Ordinal)
            || log.Contains("KafkaMessageListenerContainer", StringComparison.Ordinal);
        return this == Java && namesSpring ? Spring : this;
    }
}
