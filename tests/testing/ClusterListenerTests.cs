using Compat.Testing.Tests.Clients;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Testing.Tests;

public class ClusterListenerTests
{
    [Fact]
    public async Task Three_brokers_need_only_the_passwords_of_clients()
    {
        await using TestKafka kafka = await StartAsync(3, new()
        {
            ["listeners"] = "SASL_PLAINTEXT://localhost:0,PLAINTEXT://localhost:0",
            ["inter.broker.listener.name"] = "SASL_PLAINTEXT",
            ["sasl.enabled.mechanisms"] = "PLAIN",
            ["sasl.jaas.config"] = "org.apache.kafka.common.security.plain.PlainLoginModule required user_app=\"secret\";",
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["super.users"] = "User:app",
            ["min.insync.replicas"] = "3",
        });
        await kafka.CreateTopicAsync("orders");
        using var anonymous = kafka.CreateProducer(config => config.BootstrapServers = kafka.Listener("plaintext").BootstrapServers);
        using var app = kafka.CreateProducer(config =>
        {
            config.SecurityProtocol = SecurityProtocol.SaslPlaintext;
            config.SaslMechanism = SaslMechanism.Plain;
            config.SaslUsername = "app";
            config.SaslPassword = "secret";
        });

        await app.ProduceAsync("orders", new() { Value = "x" });
        var refusal = await Assert.ThrowsAsync<ProduceException<string, string>>(() => anonymous.ProduceAsync("orders", new()));

        // This request reaches the controller over a connection that has all rights.
        using IAdminClient admin = new DependentAdminClientBuilder(anonymous.Handle).Build();
        var forwarded = await Assert.ThrowsAsync<DeleteTopicsException>(() => admin.DeleteTopicsAsync(["orders"]));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, forwarded.Results[0].Error.Code);
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, refusal.Error.Code);
        Assert.Equal(["SASL_PLAINTEXT", "PLAINTEXT"], kafka.Listeners.Select(listener => listener.Protocol));
        Assert.Equal(3, kafka.BootstrapServers.Split(',').Length);
    }

    [Fact]
    public async Task A_listener_for_containers_has_its_own_port_through_a_restart()
    {
        await using TestKafka kafka = await StartAsync(1, new()
        {
            ["listeners"] = "PLAINTEXT://localhost:0,DOCKER://localhost:0",
            ["advertised.listeners"] = "PLAINTEXT://localhost:0,DOCKER://host.docker.internal:0",
            ["listener.security.protocol.map"] = "PLAINTEXT:PLAINTEXT,DOCKER:PLAINTEXT",
        });
        KafkaListener docker = kafka.Listener("DOCKER");

        await kafka.Brokers[0].RestartAsync();

        Assert.Equal(docker, kafka.Listener("DOCKER"));
        Assert.NotEqual(kafka.BootstrapServers, docker.BootstrapServers);
        Assert.Equal($"host.docker.internal:{docker.BootstrapServers.Split(':')[1]}", docker.Advertised);
    }

    [Fact]
    public async Task Brokers_replicate_although_they_advertise_a_proxy()
    {
        await using TestKafka kafka = await StartAsync(3, new() { ["advertised.listeners"] = "PLAINTEXT://proxy:7000", ["min.insync.replicas"] = "3" });

        await kafka.Topic("orders").ProduceAsync("1", "x");

        Assert.Equal(1, kafka.EndOf("orders"));
        Assert.Equal("proxy:7000,proxy:7001,proxy:7002", kafka.Listeners[0].Advertised);
    }

    [Fact]
    public async Task Overlapping_port_ranges_are_named()
    {
        Exception refusal = await Assert.ThrowsAnyAsync<Exception>(() => StartAsync(3, new()
        {
            ["listeners"] = "A://localhost:7000,B://localhost:7002",
            ["listener.security.protocol.map"] = "A:PLAINTEXT,B:PLAINTEXT",
        }));

        Assert.Contains("A takes the ports 7000 to 7002", refusal.Message);
    }

    private static Task<TestKafka> StartAsync(int brokers, Dictionary<string, string> settings) =>
        TestKafka.StartAsync(new() { Brokers = brokers, Settings = settings });
}
