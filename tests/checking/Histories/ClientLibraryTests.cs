using Compat.Checking.Applications;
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
        Assert.Equal(name, ClientLibrary.Recognize(software, version: "1", clientId, assignor)?.Refine(log).Name);

    [Fact]
    public void The_version_reveals_librdkafka_under_another_name() => Assert.Same(
        ClientLibrary.Librdkafka, ClientLibrary.Recognize("karafka", "v2.5.0-rdkafka-ruby-v0.21.0-librdkafka-v2.16.0", "billing", "range"));

    [Theory]
    [InlineData("Wolverine", "App.dll", "App.deps.json", "WolverineFx.Kafka")]
    [InlineData("KafkaFlow", "My.App", "My.App.deps.json", "KafkaFlow")]
    [InlineData("KafkaFlow", "App.csproj", "obj/project.assets.json", "KafkaFlow")]
    [InlineData("Confluent.Kafka", "App.dll", "App.deps.json", "WolverineFx")]
    [InlineData("Confluent.Kafka", "App.dll", "Other.deps.json", "KafkaFlow")]
    public void Packages_reveal_a_framework_with_a_quiet_log(string name, string program, string list, string package)
    {
        using var folder = new TemporaryDirectory();
        Directory.CreateDirectory(Path.Combine(folder.Path, "obj"));
        File.WriteAllText(Path.Combine(folder.Path, list), $$"""{"libraries": { "{{package}}/4.0.0": {} } }""");
        string[] command = ["dotnet", new string('x', 5000), Path.Combine(folder.Path, program)];
        Assert.Equal(name, ClientLibrary.Dotnet.Refine("", each => DotnetPackages.Contain(command, each)).Name);
    }
}
