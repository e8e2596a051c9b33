using System.Collections.Concurrent;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Brokers.Hosting;
using Compat.Brokers.Logging;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Platform.Network;
using Compat.Platform.Processes;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Data;

/// <summary>A single broker starts after a power cut before any change of its files, and has every topic that it has confirmed.</summary>
public sealed class PowerCutStartTests : IDisposable
{
    private const int TopicsAtOnce = 3;

    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
    private readonly SocketChannelDialer _dialer = new(new SocketOptions(-1, -1, 50));
    private int _seed;

    public void Dispose() => _dialer.Dispose();

    [Theory]
    [InlineData("log.dirs=/a,/b")]
    [InlineData("log.dirs=/data", "metadata.log.max.record.bytes.between.snapshots=300", "metadata.max.retention.bytes=0")]
    public async Task A_broker_starts_after_a_power_cut_at_any_point(params string[] settings)
    {
        Remains[] ofFirstRun = await RunAsync(new Remains(new SimulatedDisk(_time), [], "the first start"), settings);
        Remains[] ofRecovery = await RunAsync(ofFirstRun.First(remains => remains.Topics.Length > 0), settings);

        foreach (Remains remains in ofFirstRun.Concat(ofRecovery))
        {
            Exception? failure = await Record.ExceptionAsync(() => CheckAsync(remains, settings));
            Assert.True(failure is null, $"After a power cut before {remains.Moment}: {failure}");
        }
    }

    /// <summary>Starts a broker, creates topics and stops it. Returns what a power cut leaves at each change.</summary>
    private async Task<Remains[]> RunAsync(Remains start, string[] settings)
    {
        ConcurrentQueue<string> confirmed = new(start.Topics);
        ConcurrentQueue<Remains> cuts = [];
        var disk = start.Disk.AfterKill();
        var storage = new FaultyStorage(disk)
        {
            Before = (operation, path) =>
            {
                if (operation is not (StorageOperation.Read or StorageOperation.List))
                {
                    string[] topics = [.. confirmed];
                    cuts.Enqueue(new Remains(disk.AfterPowerLoss(new Random(cuts.Count)), topics, $"{operation} of {path}"));
                }
            },
        };
        await using (BrokerParts broker = await StartAsync(storage, settings))
        {
            await Task.WhenAll(Enumerable.Range(0, TopicsAtOnce).Select(async index =>
            {
                string topic = $"topic-{start.Topics.Length}-{index}";
                await CreateAsync(broker, topic);
                confirmed.Enqueue(topic);
            }));
            broker.Coordinators.Dispose();
        }

        return [.. cuts];
    }

    private async Task CheckAsync(Remains remains, string[] settings)
    {
        await using BrokerParts broker = await StartAsync(remains.Disk, settings);
        await CreateAsync(broker, "later");
        await Eventually.True(() => remains.Topics.Append("later").All(topic => broker.Logs.Logs.Any(log => log.TopicPartition.Topic == topic)), "a topic has no log");
        Assert.All(broker.Logs.Directories, directory => Assert.True(directory.IsOnline));
        broker.Coordinators.Dispose();
    }

    private static async Task CreateAsync(BrokerParts broker, string topic)
    {
        var request = new CreateTopicsRequest { Topics = [new() { Name = topic, NumPartitions = 1, ReplicationFactor = 1 }] };
        CreateTopicsResponse response = await broker.Controller.HandleAsync(request);
        Assert.Equal(ErrorCode.None, response.Topics[0].ErrorCode);
    }

    private async Task<BrokerParts> StartAsync(IStorage storage, string[] settings)
    {
        var options = new BrokerOptions
        {
            Config = BrokerConfig.Load(new ConfigInputs
            {
                Host = new HostProfile(IsContainer: false, "/data"),
                File = [],
                Environment = [],
                Overrides = OverrideSource.Parse(settings),
            }),
            Storage = storage,
            Time = _time,
            CreateRandom = () => new Random(Interlocked.Increment(ref _seed)),
            Loggers = NullLoggerFactory.Instance,
            LoggerLevels = new LoggerLevels(LogLevel.Information),
        };
        var broker = new BrokerParts(options, _dialer, [], []);
        await broker.StartAsync(TestContext.Current.CancellationToken).WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);
        return broker;
    }

    private sealed record Remains(SimulatedDisk Disk, string[] Topics, string Moment);
}
