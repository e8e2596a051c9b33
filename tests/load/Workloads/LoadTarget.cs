using Compat.Testing;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Load.Workloads;

/// <summary>The brokers and the topic of one scenario, and the factory of its clients.</summary>
public sealed class LoadTarget : IAsyncDisposable
{
    public const int Partitions = 6;

    private static readonly TimeSpan MaxConnectTime = TimeSpan.FromSeconds(10);

    private readonly LoadOptions _options;
    private IAdminClient? _admin;
    private bool _hasTopic;
    private string? _lastError;

    private LoadTarget(LoadScenario scenario, LoadOptions options, TestKafka? kafka)
    {
        _options = options;
        Kafka = kafka;
        Topic = $"nbomber-{scenario.Name}-{Guid.NewGuid():N}";
    }

    /// <summary>The in-process brokers; null with <c>--bootstrap-server</c>.</summary>
    public TestKafka? Kafka { get; }

    /// <summary>A new topic, so that existing data stays untouched. Groups and transactional ids use the same name.</summary>
    public string Topic { get; }

    public IReadOnlyList<TopicPartition> TopicPartitions => [.. Enumerable.Range(0, Partitions).Select(partition => new TopicPartition(Topic, partition))];

    private string BootstrapServers => Kafka?.BootstrapServers ?? _options.BootstrapServers!;

    /// <exception cref="LoadException">A client setting is invalid, or no broker answers.</exception>
    /// <exception cref="KafkaException">The brokers refuse the topic.</exception>
    public static async Task<LoadTarget> OpenAsync(LoadScenario scenario, LoadOptions options)
    {
        TestKafka? kafka = options.BootstrapServers is null ? await TestKafka.StartAsync(scenario.NeedsInProcessCluster ? 3 : 1) : null;
        var target = new LoadTarget(scenario, options, kafka);
        try
        {
            int brokers = target.Connect();
            if (scenario != LoadScenario.Application)
            {
                await target.CreateTopicAsync(brokers);
            }

            return target;
        }
        catch
        {
            await target.DisposeAsync();
            throw;
        }
    }

    /// <summary>An idempotent producer unless <c>--setting</c> says otherwise. <paramref name="require"/> overrides both.</summary>
    public IProducer<Null, byte[]> CreateProducer(Action<ProducerConfig>? require = null)
    {
        ProducerConfig config = Configure(new ProducerConfig { EnableIdempotence = true, MessageTimeoutMs = (int)_options.Timeout.TotalMilliseconds });
        require?.Invoke(config);
        return Build(new ProducerBuilder<Null, byte[]>(config).SetLogHandler(IgnoreLog).SetErrorHandler(KeepError).Build);
    }

    /// <summary>A consumer that starts at the first record. <paramref name="require"/> overrides <c>--setting</c>.</summary>
    public IConsumer<Ignore, byte[]> CreateConsumer(Action<ConsumerConfig> require)
    {
        ConsumerConfig config = Configure(new ConsumerConfig { GroupId = Topic, AutoOffsetReset = AutoOffsetReset.Earliest, FetchWaitMaxMs = 100 });
        require(config);
        return Build(new ConsumerBuilder<Ignore, byte[]>(config).SetLogHandler(IgnoreLog).SetErrorHandler(KeepError).Build);
    }

    /// <summary>A consumer of all partitions that joins no group and reads only committed records.</summary>
    public IConsumer<Ignore, byte[]> CreateReader()
    {
        IConsumer<Ignore, byte[]> reader = CreateConsumer(config =>
        {
            config.EnableAutoCommit = false;
            config.IsolationLevel = IsolationLevel.ReadCommitted;
        });
        reader.Assign(TopicPartitions.Select(partition => new TopicPartitionOffset(partition, Offset.Beginning)));
        return reader;
    }

    public async ValueTask DisposeAsync()
    {
        if (_hasTopic && Kafka is null)
        {
            try
            {
                await _admin!.DeleteTopicsAsync([Topic], new DeleteTopicsOptions { RequestTimeout = _options.Timeout });
            }
            catch (KafkaException exception)
            {
                await Console.Error.WriteLineAsync($"warning: Topic {Topic} was not deleted: {exception.Message}");
            }
        }

        _admin?.Dispose();
        if (Kafka is not null)
        {
            await Kafka.DisposeAsync();
        }
    }

    /// <summary>Returns the number of brokers.</summary>
    private int Connect()
    {
        _admin = Build(new AdminClientBuilder(Configure(new AdminClientConfig())).SetLogHandler(IgnoreLog).SetErrorHandler(KeepError).Build);
        return CountBrokers(_admin);
    }

    private async Task CreateTopicAsync(int brokers)
    {
        int replicas = Math.Min(3, brokers);
        var topic = new TopicSpecification
        {
            Name = Topic,
            NumPartitions = Partitions,
            ReplicationFactor = (short)replicas,
            Configs = new() { ["min.insync.replicas"] = replicas == 3 ? "2" : "1" },
        };
        await _admin!.CreateTopicsAsync([topic], new CreateTopicsOptions { RequestTimeout = _options.Timeout });
        _hasTopic = true;
    }

    private int CountBrokers(IAdminClient admin)
    {
        TimeSpan limit = Kafka is null && _options.Timeout > MaxConnectTime ? MaxConnectTime : _options.Timeout;
        try
        {
            return admin.GetMetadata(limit).Brokers.Count;
        }
        catch (KafkaException exception)
        {
            throw new LoadException(
                ExitCode.Unavailable,
                $"No broker answered at {BootstrapServers} within {limit.TotalSeconds} s. Check --bootstrap-server and the security settings. Last error: {_lastError ?? exception.Message}");
        }
    }

    internal T Configure<T>(T config)
        where T : ClientConfig
    {
        config.BootstrapServers = BootstrapServers;
        foreach ((string name, string value) in _options.ClientSettings)
        {
            config.Set(name, value);
        }

        return config;
    }

    private static T Build<T>(Func<T> build)
    {
        try
        {
            return build();
        }
        catch (Exception exception) when (exception is ArgumentException or InvalidOperationException or FormatException)
        {
            throw new LoadException(ExitCode.BadOptions, $"The client rejects a --setting: {exception.Message}");
        }
    }

    /// <summary>librdkafka would write into NBomber's live table, and each kind of client warns about the settings of the other kinds.</summary>
    internal static void IgnoreLog(IClient client, LogMessage message)
    {
    }

    private void KeepError(IClient client, Error error)
    {
        // "All brokers are down" follows the error that has the cause.
        if (error.Code != ErrorCode.Local_AllBrokersDown)
        {
            _lastError = error.Reason;
        }
    }
}
