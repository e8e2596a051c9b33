using Compat.Tools.Tests;

namespace Compat.Operations.Tests.EntryPoints;

/// <summary>A topic with four dead letters, whose values are their offsets, and their empty source topic.</summary>
internal sealed record DeadLetterScene(string Topic, string Source)
{
    public static async Task<DeadLetterScene> CreateAsync(SharedKafka shared)
    {
        var scene = new DeadLetterScene(await shared.CreateTopicAsync(), await shared.CreateTopicAsync(partitions: 2));
        var newYear = new DateTimeOffset(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);
        DateTimeOffset[] times = [newYear.AddMilliseconds(-1), newYear, DateTimeOffset.UtcNow.AddHours(-3), DateTimeOffset.UtcNow];
        for (int i = 0; i < times.Length; i++)
        {
            var headers = new Dictionary<string, string?>
            {
                ["__dlq.errors.topic"] = scene.Source,
                ["__dlq.errors.partition"] = $"{i % 2}",
                ["__dlq.errors.offset"] = $"{10 + i}",
                ["__dlq.errors.group"] = i == 0 ? "mail" : "billing",
                ["__dlq.errors.message"] = i < 2 ? "Rejected." : "Delivery count exceeded.",
            };
            await shared.Kafka.Topic(scene.Topic).ProduceAsync(null, $"{i}", headers, times[i]);
        }

        return scene;
    }
}
