using Confluent.Kafka;

namespace Compat.Cluster.Tests.Kubernetes;

/// <summary>Writes without retries, which would hide a moment with too few in-sync replicas.</summary>
internal sealed class RefusalCounter : IAsyncDisposable
{
    /// <summary>The values that create its topic, and let every user write to it.</summary>
    public const string Values = """--set-json=topics.probes.partitions=3,config={"allow.everyone.if.no.acl.found":true}""";

    private readonly PeriodicTimer _pace = new(TimeSpan.FromMilliseconds(20));
    private readonly IProducer<Null, string> _producer;
    private readonly Task _writing;
    private int _accepted;
    private int _refused;

    public RefusalCounter(string bootstrap, Dictionary<string, string> login)
    {
        var config = new ProducerConfig(login.ToDictionary()) { BootstrapServers = bootstrap, Acks = Acks.All, MessageSendMaxRetries = 0, SocketConnectionSetupTimeoutMs = 3000 };
        _producer = new ProducerBuilder<Null, string>(config).SetLogHandler((_, _) => { }).Build();
        _writing = WriteAsync();
    }

    public void AssertNoRefusal() => Assert.True(_accepted > 0 && _refused == 0, $"{_refused} writes got NOT_ENOUGH_REPLICAS, and {_accepted} were accepted");

    public async ValueTask DisposeAsync()
    {
        _pace.Dispose();
        await _writing;
        _producer.Dispose();
    }

    private async Task WriteAsync()
    {
        while (await _pace.WaitForNextTickAsync())
        {
            _producer.Produce("probes", new Message<Null, string> { Value = "x" }, report => Count(report.Error.Code));
        }
    }

    private void Count(ErrorCode error)
    {
        _accepted += error == ErrorCode.NoError ? 1 : 0;
        _refused += error is ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend ? 1 : 0;
    }
}
