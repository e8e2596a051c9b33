namespace Compat.Client.Peers;

/// <summary>Recognizes a client's library by the software name and version of its ApiVersions request.</summary>
public static class ClientSoftware
{
    /// <summary>Wrappers announce names of their own. Some, such as Karafka, name librdkafka only in their version.</summary>
    public static bool IsLibrdkafka(string name, string version) =>
        name.Contains("rdkafka", StringComparison.Ordinal)
        || name.Contains("confluent-kafka", StringComparison.Ordinal)
        || version.Contains("rdkafka", StringComparison.Ordinal);
}
