using Compat.Client.Cluster;
using Compat.Wire.Records;

namespace Compat.Client.Producing;

/// <summary>How a <see cref="Producer"/> batches and delivers.</summary>
public sealed record ProducerOptions
{
    /// <summary><c>acks</c>: 0, 1, or -1 for all.</summary>
    public short Acks { get; init; } = -1;

    /// <summary><c>enable.idempotence</c>; it applies only with <c>acks=all</c>. Without it a partition has one batch in flight, and a retry may duplicate it.</summary>
    public bool IsIdempotent { get; init; } = true;

    /// <summary><c>transactional.id</c>.</summary>
    public string? TransactionalId { get; init; }

    /// <summary><c>transaction.timeout.ms</c>.</summary>
    public TimeSpan TransactionTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary><c>compression.type</c>.</summary>
    public Compression Compression { get; init; }

    /// <summary><c>linger.ms</c>.</summary>
    public TimeSpan Linger { get; init; } = TimeSpan.FromMilliseconds(5);

    /// <summary><c>batch.size</c>, before compression.</summary>
    public int BatchBytes { get; init; } = 256 * 1024;

    /// <summary>Whether a batch that is too large for its topic is split. Otherwise all of its records fail.</summary>
    public bool SplitsBatches { get; init; } = true;

    /// <summary><c>max.request.size</c>. A request exceeds it by at most one batch.</summary>
    public int MaxRequestBytes { get; init; } = 1024 * 1024;

    /// <summary><c>buffer.memory</c>: the size of undelivered records at which sending waits. It is also the limit for one record.</summary>
    public long BufferBytes { get; init; } = 32 * 1024 * 1024;

    /// <summary><c>delivery.timeout.ms</c>: no further attempt to deliver a record starts after this time.</summary>
    public TimeSpan DeliveryTimeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>Whether the broker may create a missing topic.</summary>
    public bool CreatesTopics { get; init; } = true;

    /// <summary>Reads the options from Kafka's producer settings.</summary>
    public static ProducerOptions From(ClientSettings settings)
    {
        var defaults = new ProducerOptions();
        var options = new ProducerOptions
        {
            Acks = settings.Choice("acks", "0", "1", "-1", "all") is { } acks and < 2 ? (short)acks : defaults.Acks,
            IsIdempotent = settings.Choice("enable.idempotence", "false", "true") != 0,
            TransactionalId = settings.Text("transactional.id"),
            TransactionTimeout = settings.Duration("transaction.timeout.ms", defaults.TransactionTimeout),
            Compression = Compression.Of((CompressionType)(settings.Choice("compression.type", "none", "gzip", "snappy", "lz4", "zstd") ?? 0)),
            Linger = settings.Duration("linger.ms", defaults.Linger),
            BatchBytes = (int)settings.Number("batch.size", defaults.BatchBytes),
            MaxRequestBytes = (int)settings.Number("max.request.size", defaults.MaxRequestBytes, min: 1),
            BufferBytes = settings.Number("buffer.memory", defaults.BufferBytes, min: 1, max: long.MaxValue),
            DeliveryTimeout = settings.Duration("delivery.timeout.ms", defaults.DeliveryTimeout),
        };
        return options.Acks != -1 && options.IsIdempotent && settings.Text("enable.idempotence") is not null
            ? throw new FormatException("enable.idempotence=true needs acks=all")
            : options;
    }
}
