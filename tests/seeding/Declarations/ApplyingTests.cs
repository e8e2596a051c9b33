using Compat.Brokers.Hosting;
using Compat.Platform.Files;
using Compat.Platform.Processes;
using Compat.Replication.Metadata;
using Compat.Security.Sasl;
using Compat.Seeding.Declarations;
using Compat.Seeding.Sources;
using Compat.Wire.Messages;

namespace Compat.Seeding.Tests.Declarations;

public sealed class ApplyingTests : IAsyncLifetime
{
    private readonly Broker _broker = new(new BrokerOptions
    {
        Config = Declared.ConfigOf(),
        Storage = new MemoryStorage(TimeProvider.System),
        Time = TimeProvider.System,
        CreateRandom = HostMachine.CreateRandom,
        Loggers = new ListLogger(),
    });

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private MetadataImage Image => new SeedHost(_broker).Metadata.Image;

    public async ValueTask InitializeAsync() => await _broker.StartAsync(Token);

    public ValueTask DisposeAsync() => _broker.DisposeAsync();

    [Fact]
    public async Task A_production_topic_is_adapted_once_and_is_no_difference_afterwards()
    {
        const string Text = "topics:\n  a: {replication: 3, configs: {min.insync.replicas: 2, remote.storage.enable: true, message.format.version: 2.8, confluent.x: 1, segment.bytes: 100}}";
        Assert.Equal(
            [
                "a.yaml:2: a is created without settings that cannot work on this broker: remote.storage.enable, message.format.version, confluent.x, segment.bytes",
                "a.yaml:2: a gets 1 replica instead of 3 and min.insync.replicas=1 instead of 2, because the cluster has 1 broker",
            ],
            await ApplyAsync(Text));
        Assert.Equal(new Dictionary<string, string> { ["min.insync.replicas"] = "1" }, Image.Configs.Of(ConfigResource.Topic("a")));
        Assert.Empty(await ApplyAsync(Text));
    }

    [Fact]
    public async Task A_topic_with_the_default_replication_awaits_the_missing_brokers()
    {
        await using var broker = new Broker(_broker.Options with
        {
            Config = Declared.ConfigOf("default.replication.factor=3"),
            Storage = new MemoryStorage(TimeProvider.System),
        });
        await broker.StartAsync(Token);
        var declared = Declared.Yaml("topics: {a: }");
        SeedContext context = declared.ContextOf(broker.Config);
        var source = new DeclarationSource(declared.Read(), context);
        await using var target = new SeedTarget(context, [broker], source.Topics);

        await source.CreateTopicsAsync(target, Token);

        PartitionRegistration partition = target.Image.Topics.ByName.GetValueOrDefault("a")!.Partitions[0];
        Assert.Equal((1, 3), (partition.Replicas.Length, partition.TargetReplicationFactor));
    }

    [Fact]
    public async Task An_existing_topic_stays_and_its_differences_are_one_line()
    {
        await ApplyAsync("topics: {a: {partitions: 6, configs: {retention.ms: 5, segment.ms: 7, preallocate: true}}}");
        Assert.Equal(
            ["a.yaml:1: a exists and stays as it is, with 6 partitions (declared: 3), retention.ms=5 (declared: 6), no flush.ms (declared: 1), segment.ms=7 (not declared)"],
            await ApplyAsync("topics: {a: {partitions: 3, configs: {retention.ms: 6, flush.ms: 1, preallocate: TRUE}}, b: }"));
        Assert.Equal((6, "5", 2), (Image.Topics.ByName.GetValueOrDefault("a")!.Partitions.Length, Image.Configs.Of(ConfigResource.Topic("a"))["retention.ms"], Image.Topics.Count));
    }

    [Fact]
    public async Task More_partitions_than_one_request_takes_are_created()
    {
        await ApplyAsync("topics:\n" + string.Concat(Enumerable.Range(0, 101).Select(i => $"  t{i}: {{partitions: 100}}\n")));
        Assert.Equal(10_100, Image.Topics.PartitionCount);
    }

    [Fact]
    public async Task Users_and_quotas_keep_their_values_and_the_log_says_that_nothing_enforces_them()
    {
        Assert.Collection(
            await ApplyAsync(ResourceTests.User + ResourceTests.Secret),
            line => Assert.Contains("no listener offers SCRAM-SHA-512", line, StringComparison.Ordinal),
            line => Assert.Contains("ACLs are not enforced", line, StringComparison.Ordinal));
        long offset = Image.Provenance.LastContainedOffset;
        Assert.Equal(2, (await ApplyAsync(ResourceTests.User + ResourceTests.Secret)).Count);
        Assert.Equal(
            ["a.yaml:13: producer_byte_rate of user \"ann\" stays 1024 (declared: 9)", "a.yaml:3: the user ann exists and keeps another password"],
            (await ApplyAsync(ResourceTests.User.Replace("1024", "9", StringComparison.Ordinal) + ResourceTests.Secret.Replace("c2Vj", "AAAA", StringComparison.Ordinal))).ToArray()[2..]);
        Assert.Equal((offset, 0), (Image.Provenance.LastContainedOffset, Image.AccessRules.ById.Count));
    }

    [Fact]
    public async Task Stored_credentials_and_settings_are_applied_and_everything_can_be_taken_back()
    {
        var declared = Declared.Yaml(ResourceTests.User + ResourceTests.Secret);
        DeclarationSet set = declared.Read();
        var keys = ScramCredential.Of(ScramHash.Sha256, "secret", new byte[] { 1, 2 }, 4096);
        set.Add(new DeclaredUser("ann", "state") { Credential = new() { Mechanism = 1, Salt = keys.Salt, StoredKey = keys.StoredKey, ServerKey = keys.ServerKey, Iterations = 4096 } });
        var group = new ConfigResource(ConfigResourceType.Group, "g");
        set.Add(new DeclaredSettings(group, new() { ["share.auto.offset.reset"] = "earliest" }, "state"));

        await using SeedTarget target = await ApplyAsync(declared, set, "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        Assert.Equal(4, Image.AccessRules.ById.Count);
        UserScramCredentialRecord stored = Image.Retained.FindCredential(1, "ann")!;
        Assert.Equal([.. keys.StoredKey.Span, .. keys.ServerKey.Span], (byte[])[.. stored.StoredKey.Span, .. stored.ServerKey.Span]);
        Assert.Single(Image.Configs.Of(group));

        foreach (Func<CancellationToken, Task> undo in target.Undo)
        {
            await undo(Token);
        }

        Assert.Empty(Image.Retained.All);
        Assert.Empty(Image.Configs.Of(group));
    }

    private async Task<IReadOnlyList<string>> ApplyAsync(string text)
    {
        var declared = Declared.Yaml(text);
        await using SeedTarget target = await ApplyAsync(declared, declared.Read());
        return declared.Log.Lines;
    }

    private async Task<SeedTarget> ApplyAsync(Declared declared, DeclarationSet set, params string[] settings)
    {
        SeedContext context = declared.ContextOf(Declared.ConfigOf(settings));
        var source = new DeclarationSource(set, context);
        var target = new SeedTarget(context, [_broker], source.Topics);
        await source.CreateTopicsAsync(target, Token);
        await source.FinishAsync(target, Token);
        return target;
    }
}
