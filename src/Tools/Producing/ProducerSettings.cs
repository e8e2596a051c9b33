using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Wire.Records;

namespace Compat.Tools.Producing;

/// <summary>Kafka's producer settings, including those that the client's producer does not read itself.</summary>
internal sealed class ProducerSettings
{
    private const string RoundRobin = "org.apache.kafka.clients.producer.RoundRobinPartitioner";

    /// <exception cref="FormatException">A setting is invalid.</exception>
    public ProducerSettings(IReadOnlyDictionary<string, string> properties)
    {
        var settings = new ClientSettings(properties);
        Check(settings);

        // The client has one deadline for metadata and for transactions, which max.block.ms sets in a Java producer.
        long maxBlockMs = Math.Min(settings.Number("max.block.ms", 60_000, max: long.MaxValue), int.MaxValue);
        long requestMs = settings.Number("request.timeout.ms", 30_000);
        MaxBlock = TimeSpan.FromMilliseconds(maxBlockMs);
        ClientProperties = new(properties) { ["default.api.timeout.ms"] = $"{maxBlockMs}", ["request.timeout.ms"] = $"{requestMs}" };
        IsRoundRobin = settings.Text("partitioner.class") == RoundRobin || settings.Choice("partitioner.ignore.keys", "false", "true") == 1;

        // The producer retries until a deadline, so a number of retries becomes the time that they may take.
        ProducerOptions options = ProducerOptions.From(settings);
        long retries = settings.Number("retries", int.MaxValue);
        double retryMs = retries * (double)(requestMs + settings.Number("retry.backoff.ms", 100));
        Options = options with
        {
            DeliveryTimeout = retryMs < options.DeliveryTimeout.TotalMilliseconds ? TimeSpan.FromMilliseconds(retryMs) : options.DeliveryTimeout,
            IsIdempotent = options.IsIdempotent && retries > 0,
            Compression = WithLevel(options.Compression, settings),
        };
    }

    public ProducerOptions Options { get; }

    public Dictionary<string, string> ClientProperties { get; }

    /// <summary>How long one record waits for its topic's metadata or for room in the buffer.</summary>
    public TimeSpan MaxBlock { get; }

    /// <summary>Whether records go to the partitions in turn, whatever their keys.</summary>
    public bool IsRoundRobin { get; }

    private static void Check(ClientSettings settings)
    {
        RefuseOthers("compression.type", "none", "gzip", "snappy", "lz4", "zstd");
        RefuseOthers("acks", "all", "-1", "0", "1");
        string? problem = settings.Choice("enable.idempotence", "false", "true") == 1 && settings.Text("acks") is "0" or "1"
                ? "Must set acks to all in order to use the idempotent producer. Otherwise we cannot guarantee idempotence."
            : settings.Choice("enable.idempotence", "false", "true") == 1 && settings.Text("retries") == "0" ? "Must set retries to non-zero when using the idempotent producer."
            : settings.Text("partitioner.class") is { Length: > 0 } and not RoundRobin and var name
                ? $"Invalid value {name} for configuration partitioner.class: Class {name} could not be found. The only class here is {RoundRobin}."
            : settings.Text("interceptor.classes") is { Length: > 0 } ? "interceptor.classes cannot be used, because this tool runs no Java classes."
            : null;
        if (problem is not null)
        {
            throw new FormatException(problem);
        }

        void RefuseOthers(string setting, params string[] values)
        {
            if (settings.Text(setting) is { } value && !values.Contains(value))
            {
                throw new FormatException($"Invalid value {value} for configuration {setting}: String must be one of: {string.Join(", ", values)}");
            }
        }
    }

    private static Compression WithLevel(Compression compression, ClientSettings settings)
    {
        string setting = $"compression.{settings.Text("compression.type")}.level";
        try
        {
            return settings.Text(setting) is null ? compression : Compression.Of(compression.Type, (int)settings.Number(setting, 0, min: int.MinValue));
        }
        catch (ArgumentException e)
        {
            throw new FormatException($"Invalid value {settings.Text(setting)} for configuration {setting}: the codec has no such level", e);
        }
    }
}
