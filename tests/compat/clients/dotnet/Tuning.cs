using System.Text.Json.Nodes;
using Confluent.Kafka;

namespace Compat.Clients;

/// <summary>The settings of the command tune. Without that command, the methods change nothing.</summary>
internal static class Tuning
{
    private static JsonObject? _given;

    public static void Set(JsonObject args) => _given = args;

    public static void ApplyToClient(ClientConfig config)
    {
        if (_given is null)
        {
            return;
        }

        config.ClientId = Protocol.String(_given, "clientId");
        config.SocketTimeoutMs = Number("requestTimeoutMs");
    }

    public static void ApplyToTransactions(ProducerConfig config)
    {
        if (_given is null)
        {
            return;
        }

        ApplyToClient(config);

        // librdkafka refuses a request timeout above the transaction's.
        config.SocketTimeoutMs = Math.Min(config.SocketTimeoutMs!.Value, config.TransactionTimeoutMs!.Value);

        // The documented workaround for librdkafka issue 5511.
        config.Set("metadata.recovery.strategy", "none");
    }

    public static void ApplyToMember(ConsumerConfig config)
    {
        if (_given is null)
        {
            return;
        }

        ApplyToClient(config);
        config.MaxPollIntervalMs = Number("rebalanceTimeoutMs");
        config.FetchWaitMaxMs = Number("fetchWaitMs");
        config.TopicMetadataRefreshIntervalMs = null;
        if (config.GroupProtocol == GroupProtocol.Classic)
        {
            config.HeartbeatIntervalMs = Number("heartbeatIntervalMs");
        }
    }

    private static int Number(string name) => _given![name]!.GetValue<int>();
}
