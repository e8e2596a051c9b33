namespace Compat.Operations.States;

/// <summary>The defaults of a source's brokers that a state keeps, because they change what clients see.</summary>
public static class BrokerDefaults
{
    /// <summary>Whether a state keeps this inherited value of a topic setting.</summary>
    public static bool IsKept(string name, string value) => KafkaDefaultOf(name) is { } usual && value != usual;

    /// <summary>Null for a setting that is not inherited. Values are compared, because a broker may call its own value a default.</summary>
    private static string? KafkaDefaultOf(string name) => name switch
    {
        "cleanup.policy" => "delete",
        "compression.type" => "producer",
        "delete.retention.ms" => "86400000",
        "max.compaction.lag.ms" => "9223372036854775807",
        "max.message.bytes" => "1048588",
        "message.timestamp.type" => "CreateTime",
        "min.compaction.lag.ms" => "0",
        "retention.bytes" => "-1",
        "retention.ms" => "604800000",
        _ => null,
    };
}
