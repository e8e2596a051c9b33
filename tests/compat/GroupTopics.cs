using Compat.Clients.Tests.Broker;
using Compat.Clients.Tests.Drivers;

namespace Compat.Clients.Tests;

/// <summary>What tests of groups share: their topics, and how long their members may be silent.</summary>
public abstract class GroupTopics(SharedBroker broker)
{
    protected const int Partitions = 4;

    /// <summary>Longer than any wait: only a goodbye can free what such a member owns.</summary>
    protected const int LongSessionMs = 240_000;

    protected const int ShortSessionMs = 5_000;

    protected string Bootstrap => broker.Bootstrap;

    protected async Task<string> CreateTopicAsync(string what, int partitions)
    {
        string topic = Names.Unique(what);
        await Reference.CreateTopicAsync(Bootstrap, topic, partitions);
        return topic;
    }

    protected Task ProduceAsync(string topic, string prefix, int count, int partitions = Partitions) =>
        Reference.ProduceAsync(Bootstrap, topic, Enumerable.Range(0, count).Select(i => $"{prefix}{i}"), partitions);
}
