using System.Globalization;
using Compat.Wire.Messages;

namespace Compat.Simulation.Choosing;

/// <summary>The three ways to say whether each record is flushed before it is acknowledged. A value of null removes the setting.</summary>
internal static class FlushSettings
{
    private const string BrokerSetting = "log.flush.interval.messages";
    private const sbyte TopicResource = 2;
    private const sbyte BrokerResource = 4;
    private const sbyte Set = 0;
    private const sbyte Delete = 1;

    public static string AtStart(bool flushes) => $"{BrokerSetting}={ValueOf(flushes)}";

    public static IncrementalAlterConfigsRequest OfAllBrokers(bool? flushes) => Change(BrokerResource, "", BrokerSetting, flushes);

    public static IncrementalAlterConfigsRequest OfTopic(string topic, bool? flushes) => Change(TopicResource, topic, "flush.messages", flushes);

    public static bool? Draw(Random random) => random.Next(3) switch { 0 => null, 1 => true, _ => false };

    private static string ValueOf(bool flushes) => (flushes ? 1 : long.MaxValue).ToString(CultureInfo.InvariantCulture);

    private static IncrementalAlterConfigsRequest Change(sbyte type, string resource, string name, bool? flushes) => new()
    {
        Resources =
        [
            new()
            {
                ResourceType = type,
                ResourceName = resource,
                Configs = [new() { Name = name, ConfigOperation = flushes is null ? Delete : Set, Value = flushes is { } value ? ValueOf(value) : null }],
            },
        ],
    };
}
