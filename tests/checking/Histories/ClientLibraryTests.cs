using Compat.Checking.Histories;

namespace Compat.Checking.Tests.Histories;

public sealed class ClientLibraryTests
{
    [Theory]
    [InlineData("Java", "apache-kafka-java", "consumer-billing-1", "range", "Wolverine")]
    [InlineData("Spring Kafka", "apache-kafka-java", "consumer-billing-1", "range", ":: Spring Boot ::")]
    [InlineData("Spring Cloud Stream", "apache-kafka-java", "consumer-billing-1", "range", ":: Spring Boot :: o.s.c.s.binder")]
    [InlineData("Kafka Streams", "apache-kafka-java", "billing-StreamThread-1-consumer", "stream", ":: Spring Boot ::")]
    [InlineData("Streamiz", "confluent-kafka-dotnet", "billing-StreamThread-1-consumer", "range", "")]
    [InlineData("Quarkus", "apache-kafka-java", "kafka-consumer-orders", "range", "")]
    [InlineData("Quarkus", "apache-kafka-java", "billing", "range", "SRMSG18229")]
    [InlineData("librdkafka", "librdkafka", "kafka-consumer-1", "range", "")]
    [InlineData("Wolverine", "confluent-kafka-dotnet", "rdkafka", "range", "info: Wolverine.Runtime.WolverineRuntime[0]")]
    [InlineData("NestJS", "", "billing-server", "RoundRobinAssigner", "[Nest] LOG [ServerKafka] INFO")]
    [InlineData("KafkaJS", "", "billing", "RoundRobinAssigner", "[Nest] LOG [NestFactory] Starting")]
    [InlineData("FastStream", "", "faststream-0.6.0", "roundrobin", "")]
    [InlineData("@platformatic/kafka", "platformatic-kafka", "billing", "roundrobin", "")]
    [InlineData(null, "", "billing", "range", "")]
    public void Requests_and_log_reveal_the_framework(string? name, string software, string clientId, string assignor, string log) =>
        Assert.Equal(name, ClientLibrary.Recognize(software, clientId, assignor)?.Refine(log).Name);
}
