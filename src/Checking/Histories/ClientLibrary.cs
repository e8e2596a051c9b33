using Compat.Client.Peers;

namespace Compat.Checking.Histories;

/// <summary>A client library or framework. Its marks appear in its software name, its default client id or its assignor's name.</summary>
internal sealed record ClientLibrary(string Name, params string[] Marks)
{
    // Versions that announce no software still have this default client id.
    public static readonly ClientLibrary Librdkafka = new("librdkafka", "rdkafka");
    public static readonly ClientLibrary Dotnet = new("Confluent.Kafka", "confluent-kafka-dotnet");
    public static readonly ClientLibrary Java = new("Java", "apache-kafka-java");
    public static readonly ClientLibrary KafkaJs = new("KafkaJS", "kafkajs", "RoundRobinAssigner");
    public static readonly ClientLibrary Platformatic = new("@platformatic/kafka", "platformatic-kafka");
    public static readonly ClientLibrary KafkaPython = new("kafka-python", "kafka-python");
    public static readonly ClientLibrary Aiokafka = new("aiokafka", "aiokafka");
    public static readonly ClientLibrary Sarama = new("sarama", "sarama");
    public static readonly ClientLibrary KafkaGo = new("kafka-go", "segmentio/kafka-go");
    public static readonly ClientLibrary FranzGo = new("franz-go", "[kgo]");
    public static readonly ClientLibrary Streams = new("Kafka Streams", "-StreamThread-") { Software = "apache-kafka-java" };
    public static readonly ClientLibrary Streamiz = new("Streamiz", "streamiz", "-StreamThread-");
    public static readonly ClientLibrary KafkaFlow = new("KafkaFlow") { Bases = [Dotnet], LogMarks = ["KafkaFlow"], Package = "KafkaFlow" };
    public static readonly ClientLibrary QuixStreams = new("Quix Streams") { Bases = [Librdkafka], LogMarks = ["quixstreams"] };

    public static readonly ClientLibrary Wolverine = new("Wolverine")
    {
        Bases = [Dotnet],
        LogMarks = ["Wolverine"],
        Package = "WolverineFx.Kafka",
    };

    public static readonly ClientLibrary Spring = new("Spring Kafka")
    {
        Bases = [Java],
        LogMarks = ["springframework.kafka", "KafkaMessageListenerContainer", ":: Spring Boot ::"],
    };

    public static readonly ClientLibrary SpringCloudStream = new("Spring Cloud Stream")
    {
        Bases = [Java],
        LogMarks = [":: Spring Cloud Stream ::", "o.s.c.s.binder", "springframework.cloud.stream"],
    };

    public static readonly ClientLibrary Quarkus = new("Quarkus", "[kafka-consumer-", "[kafka-producer-")
    {
        Software = "apache-kafka-java",
        Bases = [Java],
        LogMarks = ["SRMSG"],
    };

    // "[Nest]" is no mark, because many NestJS applications call KafkaJS directly.
    public static readonly ClientLibrary NestJs = new("NestJS", "nestjs-consumer", "NestReplyPartitionAssigner")
    {
        Bases = [KafkaJs],
        LogMarks = ["[ServerKafka]", "[ClientKafka]"],
    };

    public static readonly ClientLibrary FastStream = new("FastStream", "faststream-")
    {
        Bases = [Aiokafka, Librdkafka],
        LogMarks = ["FastStream app"],
    };

    // A library comes before those whose marks it also has.
    private static readonly ClientLibrary[] Recognized =
    [
        Streams, Streamiz, SpringCloudStream, Spring, Quarkus, NestJs, FastStream, Wolverine, KafkaFlow, QuixStreams,
        Dotnet, Librdkafka, Java, Platformatic, KafkaJs, Aiokafka, KafkaPython, Sarama, KafkaGo, FranzGo,
    ];

    /// <summary>The software name without which the marks do not count; null for any.</summary>
    private string? Software { get; init; }

    /// <summary>The libraries that send a framework's requests.</summary>
    private ClientLibrary[] Bases { get; init; } = [];

    private string[] LogMarks { get; init; } = [];

    /// <summary>Its NuGet package.</summary>
    private string? Package { get; init; }

    public static ClientLibrary? Recognize(string software, string version, string? clientId, string? assignor)
    {
        string names = $"[{software}] [{clientId}] [{assignor}]";
        return Array.Find(Recognized, library => IsAnnounced(library) || HasMarks(library));

        bool IsAnnounced(ClientLibrary library) => library == Librdkafka && ClientSoftware.IsLibrdkafka(software, version);

        bool HasMarks(ClientLibrary library) => (library.Software ?? software) == software && HasAny(names, library.Marks);
    }

    /// <summary>Many frameworks send the same requests as their library, so only the log or a package reveals them.</summary>
    public ClientLibrary Refine(string log, Func<string, bool>? hasPackage = null)
    {
        return Array.Find(Recognized, framework => framework.Bases.Contains(this) && IsRevealed(framework)) ?? this;

        bool IsRevealed(ClientLibrary framework) =>
            HasAny(log, framework.LogMarks) || (framework.Package is { } package && hasPackage?.Invoke(package) == true);
    }

    private static bool HasAny(string text, string[] marks) => marks.Any(mark => text.Contains(mark, StringComparison.Ordinal));
}
