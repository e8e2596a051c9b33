using Compat.Platform;

namespace Compat.Client.Cluster;

/// <summary>How a <see cref="KafkaClient"/> finds its cluster and how long it waits.</summary>
public sealed record ClientOptions
{
    /// <summary>The name of the setting for <see cref="FallsBackToBootstrap"/>, which Kafka does not have.</summary>
    public const string FallbackSetting = "bootstrap.fallback.enable";

    /// <summary><c>bootstrap.servers</c>.</summary>
    public IReadOnlyList<(string Host, int Port)> BootstrapServers { get; init; } = [("localhost", 9092)];

    /// <summary>Replaces <see cref="BootstrapServers"/> in a process that knows the brokers.</summary>
    public IBrokerDirectory? Directory { get; init; }

    /// <summary><c>client.id</c>.</summary>
    public string ClientId { get; init; } = "compat";

    /// <summary><c>request.timeout.ms</c>: the limit for one attempt.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary><c>default.api.timeout.ms</c>: no further attempt of an operation starts after this time. With zero there is one attempt.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary><c>socket.connection.setup.timeout.ms</c>.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary><c>metadata.max.age.ms</c>.</summary>
    public TimeSpan MetadataMaxAge { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary><c>retry.backoff.ms</c> and <c>retry.backoff.max.ms</c>.</summary>
    public Backoff Backoff { get; init; } = Backoff.FromMilliseconds(10, 1_000);

    /// <summary>Whether the client refuses every request that is not among <see cref="ReadOnlyRequests"/>.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>Receives each error that the client retries, so that a tool can name a cause before the deadline. It runs on any thread and must not block.</summary>
    public Action<KafkaException>? OnRetry { get; init; }

    /// <summary>Receives a sentence about an ignored setting, a quota or a fallback. It runs on any thread and must not block.</summary>
    public Action<string>? OnWarning { get; init; }

    /// <summary>Whether a cluster's only broker is reached through the only bootstrap server if its advertised address fails.</summary>
    public bool FallsBackToBootstrap { get; init; }

    /// <summary>Reads the options from Kafka's client settings.</summary>
    public static ClientOptions From(ClientSettings settings)
    {
        var defaults = new ClientOptions();
        TimeSpan timeout = settings.Duration("default.api.timeout.ms", defaults.Timeout);
        return new ClientOptions
        {
            BootstrapServers = settings.Addresses("bootstrap.servers") ?? defaults.BootstrapServers,
            ClientId = settings.Text("client.id") ?? defaults.ClientId,
            RequestTimeout = settings.Duration("request.timeout.ms", timeout > TimeSpan.Zero && timeout < defaults.RequestTimeout ? timeout : defaults.RequestTimeout),
            Timeout = timeout,
            FallsBackToBootstrap = settings.Choice(FallbackSetting, "false", "true") == 1,
            ConnectTimeout = settings.Duration("socket.connection.setup.timeout.ms", defaults.ConnectTimeout),
            MetadataMaxAge = settings.Duration("metadata.max.age.ms", defaults.MetadataMaxAge),
            Backoff = new(settings.Duration("retry.backoff.ms", defaults.Backoff.First), settings.Duration("retry.backoff.max.ms", defaults.Backoff.Longest)),
        };
    }
}
