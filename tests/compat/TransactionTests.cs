using System.Text;
using Compat.Clients.Tests.Broker;
using Compat.Clients.Tests.Drivers;
using Confluent.Kafka;

namespace Compat.Clients.Tests;

/// <summary>Transactions of every client that has them: committed, aborted, fenced, timed out.</summary>
public class TransactionTests(SharedBroker broker)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    public static TheoryData<string> Clients => ClientKinds.Transacting;

    [Theory]
    [MemberData(nameof(Clients))]
    public async Task Readers_of_committed_records_see_those_of_committed_transactions(string name)
    {
        await using ClientProcess client = await StartAsync(name);
        string topic = await CreateTopicAsync($"transactions-{name}");
        string group = Names.Unique("group");

        await client.BeginAsync(topic, topic, ["a", "b"]);
        await client.EndAsync(commits: true, group, topic, offset: 1);
        await client.BeginAsync(topic, topic, ["c"]);
        await client.EndAsync(commits: false, group, topic, offset: 3);
        await client.BeginAsync(topic, topic, ["d"]);
        await client.EndAsync(commits: true);

        Assert.Equal(["a", "b", "d"], await ReadAsync(topic, 3, IsolationLevel.ReadCommitted));
        Assert.Equal(["a", "b", "c", "d"], await ReadAsync(topic, 4, IsolationLevel.ReadUncommitted));
        Assert.Equal(1, Assert.Single(await Reference.CommittedAsync(broker.Bootstrap, group, topic, 1)));
    }

    [Theory]
    [MemberData(nameof(Clients))]
    public async Task A_producer_is_fenced_by_the_next_one_with_its_id(string name)
    {
        await using ClientProcess first = await StartAsync(name);
        await using ClientProcess second = await StartAsync(name);
        string topic = await CreateTopicAsync($"fenced-{name}");

        await first.BeginAsync(topic, topic, ["first"]);
        await second.BeginAsync(topic, topic, ["second"]);
        await Assert.ThrowsAsync<ClientException>(() => first.EndAsync(commits: true));
        await second.EndAsync(commits: true);

        Assert.Equal(["second"], await ReadAsync(topic, 1, IsolationLevel.ReadCommitted));
    }

    [Theory]
    [MemberData(nameof(Clients))]
    public async Task A_transaction_whose_time_is_over_holds_nobody_up_and_cannot_be_committed(string name)
    {
        await using ClientProcess client = await StartAsync(name);
        string topic = await CreateTopicAsync($"timed-out-{name}");

        await BeginShortAsync(client, topic);
        await Reference.ProduceAsync(broker.Bootstrap, topic, ["kept"]);

        Assert.Equal(["kept"], await ReadAsync(topic, 1, IsolationLevel.ReadCommitted));
        await Assert.ThrowsAsync<ClientException>(() => client.EndAsync(commits: true));
    }

    /// <summary>Begins a transaction that ends soon, and a longer one where the machine is so busy that its time is over before the client has begun it.</summary>
    private static async Task BeginShortAsync(ClientProcess client, string topic)
    {
        for (int timeoutMs = 2_000; ; timeoutMs *= 2)
        {
            try
            {
                await client.BeginAsync(topic, topic, ["lost"], timeoutMs);
                return;
            }
            catch (ClientException) when (timeoutMs < Patience.TotalMilliseconds / 2)
            {
                // Its records timed out, or the broker ended the transaction meanwhile.
            }
        }
    }

    private Task<ClientProcess> StartAsync(string name) => ClientProcess.StartAsync(ClientKinds.Named(name), broker.Bootstrap);

    private async Task<string> CreateTopicAsync(string what)
    {
        string topic = Names.Unique(what);
        await Reference.CreateTopicAsync(broker.Bootstrap, topic, 1);
        return topic;
    }

    private async Task<string[]> ReadAsync(string topic, int count, IsolationLevel isolation)
    {
        using IConsumer<Ignore, byte[]> consumer = new ConsumerBuilder<Ignore, byte[]>(
            new ConsumerConfig { BootstrapServers = broker.Bootstrap, GroupId = Names.Unique("reader"), IsolationLevel = isolation }).Build();
        consumer.Assign(new TopicPartitionOffset(topic, 0, 0));
        return await Task.Run(() =>
        {
            string[] read = new string[count];
            for (int i = 0; i < count; i++)
            {
                read[i] = Encoding.UTF8.GetString(consumer.Consume(Patience)?.Message.Value ?? throw new TimeoutException($"{i} of {count} records came"));
            }

            return read;
        });
    }
}
