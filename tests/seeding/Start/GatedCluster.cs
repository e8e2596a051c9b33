using System.Text;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Sources;
using Compat.Brokers.Hosting;
using Compat.Brokers.Transport;
using Compat.Log;
using Compat.Platform.Files;
using Compat.Platform.Processes;
using Compat.Seeding.Sources;
using Compat.Seeding.Start;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Seeding.Tests.Start;

/// <summary>Started brokers whose listeners are still closed, with their files in memory.</summary>
internal sealed class GatedCluster(Broker[] brokers) : IAsyncDisposable
{
    public IReadOnlyList<Broker> Brokers => brokers;

    public IEnumerable<string> Topics => new SeedHost(brokers[0]).Metadata.Image.Topics.ByName.Keys;

    public static IReadOnlyList<BrokerConfig> Configure(int count, IStorage storage, params string[] settings) =>
        Configure(count, storage, settings, reserved: null);

    private static IReadOnlyList<BrokerConfig> Configure(int count, IStorage storage, string[] settings, ReservedPorts? reserved)
    {
        var inputs = new ConfigInputs
        {
            Host = new HostProfile(IsContainer: false, "/data"),
            Overrides = OverrideSource.Parse(["listeners=PLAINTEXT://127.0.0.1:0", "log.dirs=/data", "controller.quorum.election.backoff.max.ms=50", .. settings]),
        };
        return count == 1
            ? [BrokerConfig.Load(inputs)]
            : LocalCluster.Configure(inputs, count, storage, HostMachine.CreateRandom(), reserved: reserved);
    }

    public static async Task<GatedCluster> StartAsync(int count, IStorage storage, params string[] settings)
    {
        var gate = new StartGate(HostMachine.CreateRandom(), connectsReplicas: count > 1);
        using var reserved = new ReservedPorts();
        Broker[] brokers = [.. Configure(count, storage, settings, reserved).Select(config => new Broker(new BrokerOptions
        {
            Config = config,
            Storage = storage,
            Time = SteadyClock.Shared,
            CreateRandom = HostMachine.CreateRandom,
            Loggers = new ListLogger(),
            Gate = gate,
            ReservedPorts = reserved,
        }))];
        await Task.WhenAll(brokers.Select(broker => broker.StartAsync(TestContext.Current.CancellationToken)));
        return new GatedCluster(brokers);
    }

    /// <summary>One batch with so many records from an offset on, all written in 2001.</summary>
    public static byte[] Batch(long offset, int records)
    {
        using var builder = new RecordBatchBuilder { BaseOffset = offset };
        for (int index = 0; index < records; index++)
        {
            builder.Append(1_000_000_000_000, null, Encoding.UTF8.GetBytes($"{offset + index}"));
        }

        return builder.Build();
    }

    /// <summary>Applies a source with the topic orders, which has one partition with a replica on each broker.</summary>
    public Task LoadAsync(Action<SeedTarget> fill) => RunAsync([new Source(fill)], TestContext.Current.CancellationToken);

    public Task LoadUntilAsync(Action<SeedTarget> fill, CancellationToken stopping) => RunAsync([new Source(fill)], stopping);

    public Task LoadNothingAsync() => RunAsync([], TestContext.Current.CancellationToken);

    public PartitionLog[] Replicas() => [.. brokers.Select(broker => new SeedHost(broker).FindReplica("orders", 0)!.Log)];

    public async ValueTask DisposeAsync() => await Task.WhenAll(brokers.Select(broker => broker.EndAsync(isWholeCluster: true).AsTask()));

    private Task RunAsync(ISeedSource[] sources, CancellationToken stopping) => new SeedRun(
        new SeedContext(brokers[0].Config, brokers.Length, IsWholeCluster: true, new SettingFiles(), HostMachine.Time, NullLogger.Instance),
        brokers,
        sources,
        sources.Length == 0 ? null : new SeedFile("orders.jsonl", SeedKind.Records, "orders", () => Stream.Null)).RunAsync(stopping);

    private sealed class Source(Action<SeedTarget> fill) : ISeedSource
    {
        public IEnumerable<string> Topics => ["orders"];

        public async Task CreateTopicsAsync(SeedTarget target, CancellationToken cancellation)
        {
            var request = new CreateTopicsRequest { Topics = [new() { Name = "orders", NumPartitions = 1, ReplicationFactor = (short)target.Brokers.Count }] };
            request.Topics[0].LoadedAtMs = target.Brokers[0].Options.Time.GetUtcNow().ToUnixTimeMilliseconds();
            await target.AskControllerAsync(request, response => response.Topics[0].ErrorCode == Wire.ErrorCode.NotController, cancellation);
            await target.WaitUntilAsync(image => image.Topics.ByName.ContainsKey("orders"), cancellation);
        }

        public Task FillAsync(SeedTarget target, CancellationToken cancellation)
        {
            if (target.IsNew("orders"))
            {
                fill(target);
            }

            return Task.CompletedTask;
        }
    }
}
