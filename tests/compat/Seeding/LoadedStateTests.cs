using Compat.Clients.Tests.Broker;
using Compat.Clients.Tests.Drivers;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Clients.Tests.Seeding;

/// <summary>What real clients find after a start with the sample of format 1. StateSourceTests.cs describes its content.</summary>
public class LoadedStateTests
{
    private static string Sample => Path.Combine(Paths.Repository, "tests", "seeding", "States", "format-1.tar.zst");

    [Theory]
    [MemberData(nameof(ClientKinds.All), MemberType = typeof(ClientKinds))]
    public async Task Every_client_passes_the_gaps_and_the_empty_batch(string name)
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync(new Dictionary<string, string> { ["init.from"] = Sample });
        await using ClientProcess client = await ClientProcess.StartAsync(ClientKinds.Named(name), broker.Bootstrap);

        await client.AssignAsync("orders", [0]);
        await Wait.UntilAsync(() => client.Records.Any(record => record.Offset == 116), () => client.Evidence);
        await Reference.ProduceAsync(broker.Bootstrap, "orders", ["new"]);

        await Wait.UntilAsync(() => client.Records.Any(record => record.Offset == 122), () => client.Evidence);
        Assert.Equal(101, client.Records[0].Offset);
    }

    [Fact]
    public async Task Clients_find_everything_also_after_a_kill()
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync(new Dictionary<string, string>
        {
            ["init.from"] = Sample,
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["super.users"] = "User:ANONYMOUS",
        });

        // A new cluster gives this producer the id that the state's first batch had.
        using (IProducer<Null, string> producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = broker.Bootstrap, EnableIdempotence = true }).Build())
        {
            Assert.Equal(122, (await producer.ProduceAsync(new Confluent.Kafka.TopicPartition("orders", 0), new() { Value = "new" }, TestContext.Current.CancellationToken)).Offset);
        }

        broker.Kill();
        await broker.StartAsync();

        using (IConsumer<Ignore, string> consumer = new ConsumerBuilder<Ignore, string>(new ConsumerConfig { BootstrapServers = broker.Bootstrap, GroupId = "billing" }).Build())
        {
            consumer.Assign(new Confluent.Kafka.TopicPartition("orders", 0));
            Assert.Equal(
                ["110 committed", "115 decided", "116 last", "122 new"],
                await Task.Run(() => Enumerable.Range(0, 4).Select(_ => consumer.Consume(Wait.Limit)).Select(read => $"{read.Offset.Value} {read.Message.Value}").ToArray()));
        }

        long[] starts = await Reference.OffsetsAsync(broker.Bootstrap, "orders", 2, OffsetSpec.Earliest());
        Assert.Equal([101, 5_000_000_000], starts);
        await using (var worker = new ShareConsumer(broker.Bootstrap, "workers", "jobs"))
        {
            await Wait.UntilAsync(() => worker.Records.Count >= 2, worker.ToString);
            Assert.Equal(["second", "third"], worker.Records.Select(record => record.Value));
        }

        using IAdminClient admin = Reference.Admin(broker.Bootstrap);
        Assert.Equal(4096, (await admin.DescribeUserScramCredentialsAsync(["alice"])).UserScramCredentialsDescriptions[0].ScramCredentialInfos.Single().Iterations);
        AclBinding acl = Assert.Single((await admin.DescribeAclsAsync(new AclBindingFilter
        {
            PatternFilter = new() { Type = ResourceType.Any, ResourcePatternType = ResourcePatternType.Any },
            EntryFilter = new() { Operation = AclOperation.Any, PermissionType = AclPermissionType.Any },
        })).AclBindings);
        Assert.Equal(("orders", "User:alice", AclOperation.Read), (acl.Pattern.Name, acl.Entry.Principal, acl.Entry.Operation));
        Assert.Equal("3600000", await Reference.TopicConfigAsync(broker.Bootstrap, "orders", "retention.ms"));
        Assert.Equal("2000000", await Reference.TopicConfigAsync(broker.Bootstrap, "orders", "max.message.bytes"));
    }
}
