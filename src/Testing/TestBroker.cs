using Compat.Brokers.Hosting;

namespace Compat.Testing;

/// <summary>
/// One broker in the test's process, on a free port, for any Kafka client. It is a simpler <see cref="TestKafka"/> for tests that
/// only stop and start it.
/// </summary>
public sealed class TestBroker : IAsyncDisposable
{
    private readonly TestKafka _kafka;

    private TestBroker(TestKafka kafka) => _kafka = kafka;

    /// <summary>The address for a client's <c>bootstrap.servers</c>. A restart keeps it.</summary>
    public string BootstrapServers => _kafka.BootstrapServers;

    /// <inheritdoc cref="TestKafka.SchemaRegistryUrl"/>
    public string SchemaRegistryUrl => _kafka.SchemaRegistryUrl;

    /// <inheritdoc cref="TestKafka.ConsoleUrl"/>
    public string ConsoleUrl => _kafka.ConsoleUrl;

    /// <summary>The id of the cluster.</summary>
    public string ClusterId => _kafka.ClusterId;

    /// <summary>Whether the broker is running.</summary>
    public bool IsRunning => _kafka.Brokers[0].IsRunning;

    /// <summary>The broker itself, for tests of this project.</summary>
    internal Broker Broker => _kafka.Brokers[0].Broker;

    /// <summary>Starts a broker; it serves when the task completes.</summary>
    /// <exception cref="BrokerStartException">The start failed, for example because a configured port is in use.</exception>
    /// <exception cref="Compat.Text.Settings.ConfigException">A setting is not valid.</exception>
    public static async Task<TestBroker> StartAsync(TestBrokerOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new TestBrokerOptions();
        return new TestBroker(await TestKafka.StartAsync(
            new TestKafkaOptions
            {
                Settings = options.Settings,
                DataDirectory = options.DataDirectory,
                Time = options.Time,
                Loggers = options.Loggers,
                OriginOfSettings = $"{nameof(TestBrokerOptions)}.{nameof(TestBrokerOptions.Settings)}",
            },
            cancellationToken));
    }

    /// <summary>Stops the broker as a shutdown does; the data stays for <see cref="StartAgainAsync"/>.</summary>
    public Task StopAsync() => _kafka.Brokers[0].StopAsync();

    /// <summary>Starts the broker again with its data, on the same port so that clients can reconnect.</summary>
    public Task StartAgainAsync(CancellationToken cancellationToken = default) => _kafka.Brokers[0].StartAsync(cancellationToken);

    /// <summary>Stops and starts the broker; clients lose their connections and nothing else.</summary>
    public Task RestartAsync(CancellationToken cancellationToken = default) => _kafka.Brokers[0].RestartAsync(cancellationToken);

    /// <inheritdoc cref="TestKafka.SaveAsync"/>
    public Task SaveAsync(string path, bool withPasswords = false, CancellationToken cancellationToken = default) => _kafka.SaveAsync(path, withPasswords, cancellationToken);

    /// <summary>Stops the broker permanently.</summary>
    public ValueTask DisposeAsync() => _kafka.DisposeAsync();
}
