using System.Text.Json;
using System.Text.RegularExpressions;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Resources;

namespace Compat.Brokers.Tests.Configuration;

/// <summary>Holds what values of a group's settings are answered with against what Apache Kafka 4.4 answers.</summary>
[Trait("Needs", "Recordings")]
public class KafkaGroupSettingsTests
{
    [Fact]
    public void Each_value_is_accepted_or_refused_as_Kafka_does()
    {
        BrokerConfig broker = TestConfig.Load(
            "group.consumer.min.session.timeout.ms=1000",
            "group.consumer.min.heartbeat.interval.ms=100",
            "group.share.min.session.timeout.ms=1000",
            "group.share.min.heartbeat.interval.ms=100",
            "group.share.min.record.lock.duration.ms=1000",
            "group.streams.min.session.timeout.ms=1000",
            "group.streams.min.heartbeat.interval.ms=100");
        var expected = new List<string>();
        var answered = new List<string>();
        foreach (JsonElement setting in Recordings.Read("groups/settings-of-groups.jsonl"))
        {
            string name = setting.GetProperty("name").GetString()!;
            foreach (JsonProperty tried in setting.GetProperty("tried values").EnumerateObject())
            {
                expected.Add($"{name}={tried.Name}: {tried.Value.GetString()}");
                string? problem = ResourceConfigChange.CheckGroup("g", new Dictionary<string, string> { [name] = tried.Name }, broker)?.Message;
                answered.Add($"{name}={tried.Name}: {WithoutAdvice(problem ?? "accepted")}");
            }
        }

        Assert.Equal(expected, answered);
    }

    // This broker adds a sentence to Kafka's message. Only Kafka's message for a range ends with a full stop.
    private static string WithoutAdvice(string message) =>
        Regex.Replace(message, @"(?:(?<!inclusive)\.)? The broker setting \S+ changes this limit\.$", "");
}
