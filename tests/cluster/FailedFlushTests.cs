using Compat.Cluster.Tests.Brokers;
using Compat.Cluster.Tests.Chaos;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Server.Tests.Hosting;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using Confluent.Kafka;
using ErrorCode = Compat.Wire.ErrorCode;

namespace Compat.Cluster.Tests;

/// <summary>A flush of a single broker fails.</summary>
public sealed class FailedFlushTests
{
    private const string MetadataFolder = "/data/__cluster_metadata-0/";

    [Theory]
    [Trait("Needs", "Time")]
    [InlineData("orders-0", 1)]
    [InlineData("another-0", 0)]
    public async Task The_exit_code_tells_whether_the_last_flush_has_failed(string failing, int exitCode)
    {
        SystemFeatures.RequireSignals();
        using var directory = new TemporaryDirectory();
        string[] settings = [$"log.dirs={directory.Path}", "listeners=PLAINTEXT://127.0.0.1:0", $"log.flush.interval.messages={long.MaxValue}"];
        using ServerProcess broker = ServerProcess.StartCommand(
            [FaultyMachine.Command.File, .. FaultyMachine.Command.Arguments, .. settings.SelectMany(setting => new[] { "--override", setting })]);
        await broker.ReadyAsync();
        using (IProducer<Null, string> producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = $"127.0.0.1:{broker.Port}" }).Build())
        {
            await producer.ProduceAsync("orders", new() { Value = "unflushed" }, TestContext.Current.CancellationToken);
        }

        string command = $"{FaultyMachine.FailingFlushes} {failing}";
        broker.Type($"{command}\n");
        await broker.UntilAsync(() => broker.Output.Contains(command), "the fault");
        broker.Child.Terminate();

        Assert.Equal(exitCode, await broker.ExitAsync());
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(1_100, false)]
    public async Task The_metadata_survives_a_failed_flush_a_restart_and_a_reboot(int earlierPartitions, bool isRewrittenWhole)
    {
        await using InProcessBroker broker = await InProcessBroker.StartAsync([]);
        Assert.Equal(ErrorCode.None, await CreateAsync(broker, "old", earlierPartitions));
        Assert.Equal(ErrorCode.None, await CreateAsync(broker, "older"));
        byte[] firstHeader = broker.Disk.ReadAllBytes($"{MetadataFolder}00000000000000000000.log")![..RecordBatch.HeaderSize];
        broker.Storage.Fault = (operation, path) =>
            operation == StorageOperation.Flush && path.StartsWith(MetadataFolder, StringComparison.Ordinal) ? new IOException("EIO") : null;
        Assert.NotEqual(ErrorCode.None, await CreateAsync(broker, "failed"));
        await broker.StopAsync();
        broker.Storage.Heal();
        bool wasRewrittenWhole = false;
        broker.Storage.Distort = (_, bytes) => wasRewrittenWhole |= bytes.AsSpan().StartsWith(firstHeader);

        await broker.StartAsync();
        Assert.Equal(ErrorCode.None, await CreateAsync(broker, "new"));
        await broker.StopAsync();
        await broker.StopAsync(broker.Disk.AfterReboot());
        await broker.StartAsync();

        Assert.All(["old", "new"], topic => Assert.True(broker.Broker.Parts.Image.Topics.TryGet(topic, out _), topic));
        Assert.Equal(isRewrittenWhole, wasRewrittenWhole);
    }

    private static async Task<ErrorCode> CreateAsync(InProcessBroker broker, string topic, int partitions = 1)
    {
        var request = new CreateTopicsRequest { Topics = [new() { Name = topic, NumPartitions = partitions, ReplicationFactor = 1 }] };
        CreateTopicsResponse response = await broker.Broker.Parts.Controller.HandleAsync(request);
        return response.Topics[0].ErrorCode;
    }
}
