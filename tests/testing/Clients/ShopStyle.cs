using Confluent.Kafka;

namespace Compat.Testing.Tests.Clients;

/// <summary>A correct way to configure the clients of a <see cref="Shop"/>. They keep their default timers unless it is quick.</summary>
internal readonly record struct ShopStyle(GroupProtocol Protocol, bool CommitsAutomatically, bool IsQuick = false)
{
    public static ShopStyle[] All { get; } =
    [
        new(GroupProtocol.Classic, CommitsAutomatically: false),
        new(GroupProtocol.Classic, CommitsAutomatically: true),
        new(GroupProtocol.Consumer, CommitsAutomatically: false),
        new(GroupProtocol.Consumer, CommitsAutomatically: true),
    ];

    // recipe
    public static void ShortenTimers(ProducerConfig producer, ConsumerConfig consumer)
    {
        consumer.AutoCommitIntervalMs = 50; // A wait for a commit takes up to 5 s otherwise.
        consumer.FetchWaitMaxMs = 50;
        if (consumer.GroupProtocol != GroupProtocol.Consumer)
        {
            consumer.HeartbeatIntervalMs = 100; // A rebalance takes up to 3 s otherwise.
        }

        // A reconnection takes up to 2 s otherwise.
        foreach (ClientConfig client in new ClientConfig[] { producer, consumer })
        {
            client.MetadataRecoveryStrategy = MetadataRecoveryStrategy.None;
            client.ReconnectBackoffMs = 10;
            client.ReconnectBackoffMaxMs = 50;
        }
    }
    // end
}
