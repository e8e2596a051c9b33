using Compat.Brokers.Configuration;
using Compat.Operations.Redrive;
using Compat.Operations.States;
using Compat.Seeding.Saving;
using Compat.Seeding.Tests.Saving;
using Compat.Testing;
using Compat.Wire;

namespace Compat.Seeding.Tests.States;

/// <summary>A load changes only what its state names, and reports what it leaves out.</summary>
public sealed class LoadScopeTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private int _files;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Root => Path.Combine(_folder.Path, "data");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(AclPermissionType.Allow, 1)]
    [InlineData(AclPermissionType.Deny, 0)]
    public async Task A_state_changes_nothing_for_existing_topics_groups_and_users(AclPermissionType ofPrefix, int loadedAcls)
    {
        SavedState mine = StateOf("mine");
        mine.Credentials.Add(new SavedCredential("ann", 1, 4096, new byte[16], new byte[32], new byte[32]));
        await (await StartAsync(mine)).DisposeAsync();
        SavedState theirs = StateOf("bug");
        theirs.ClusterSettings["log.retention.ms"] = "3600000";
        theirs.Groups.Add(new SavedGroup("workers"));
        theirs.Groups.ForEach(group => group.Settings["share.auto.offset.reset"] = "earliest");
        theirs.Acls = [AclOf("bu"), AclOf("mi", ofPrefix)];
        theirs.Quotas = [QuotaOf(null), QuotaOf("ann"), QuotaOf("bob")];
        theirs.Credentials.Add(new SavedCredential("ann", 2, 4096, new byte[16], new byte[64], new byte[64]));

        await using TestKafka kafka = await StartAsync(theirs);

        SavedState after = await SaveAsync(kafka);
        Assert.Empty(after.ClusterSettings);
        Assert.Equal(["bug 3600000", "mine "], after.Topics.Select(each => $"{each.Name} {each.Settings.GetValueOrDefault("retention.ms")}"));
        Assert.Equal("workers", Assert.Single(after.Groups, group => group.Settings.Count > 0).Id);
        Assert.Equal(theirs.Acls.Take(loadedAcls), after.Acls);
        Assert.Equal("bob", Assert.Single(after.Quotas).Entity["user"]);
        Assert.Single(after.Credentials);
        Assert.Matches("log.retention.ms.*group billing.*default user.*Topic mi.*SCRAM-SHA-512", string.Join(' ', kafka.LeftOut));
    }

    [Fact]
    public async Task An_empty_broker_gets_the_cluster_settings_and_a_restart_reports_nothing()
    {
        SavedState state = StateOf("bug");
        state.ClusterSettings["log.retention.ms"] = "3600000";
        state.Quotas.Add(QuotaOf(null));
        await (await StartAsync(state)).DisposeAsync();

        await using TestKafka kafka = await StartAsync(state);

        SavedState after = await SaveAsync(kafka);
        Assert.Equal(state.ClusterSettings, after.ClusterSettings);
        Assert.Empty(after.Topics[0].Settings);
        Assert.Empty(kafka.LeftOut);
    }

    [Fact]
    public async Task Startup_defaults_become_topic_settings_only_on_a_broker_that_lacks_them()
    {
        var defaults = new Dictionary<string, string> { ["log.cleanup.policy"] = "compact", ["log.retention.hours"] = "2" };
        await using TestKafka source = await TestKafka.StartAsync(new() { Settings = defaults }, Token);
        await source.CreateTopicAsync("prices");
        string file = NewPath();
        await source.SaveAsync(file, cancellationToken: Token);

        await using TestKafka other = await TestKafka.StartAsync(new() { From = [file] }, Token);
        await source.RestoreAsync(file, Token);

        Assert.Equal(new() { ["cleanup.policy"] = "compact", ["retention.ms"] = "7200000" }, (await SaveAsync(other)).Topics[0].Settings);
        Assert.Empty((await SaveAsync(source)).Topics[0].Settings);
    }

    [Theory]
    [InlineData(RestoreMode.Add, true)]
    [InlineData(RestoreMode.Add, false)]
    [InlineData(RestoreMode.Replace, true)]
    [InlineData(RestoreMode.Replace, false)]
    public async Task A_restore_reports_the_positions_and_ACLs_that_it_leaves_out(RestoreMode mode, bool isRunning)
    {
        await using var machine = new SavingMachine(Root);
        await machine.StartAsync();
        Assert.False((await machine.RestoreAsync(RestoreMode.Replace, Write(StateOf("mine", isShareGroup: true)))).IsPartial);
        if (!isRunning)
        {
            await machine.EndAsync();
        }

        StateReport report = await machine.RestoreAsync(mode, Write(StateOf("bug") with { Acls = [AclOf("bug")] }));

        Assert.True(report.IsPartial);
        Assert.StartsWith("ACLs are", report.Warnings[0], StringComparison.Ordinal);
        Assert.Equal(mode == RestoreMode.Add, report.Warnings[^1].Contains("billing are left out (bug-0 at 7)", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_test_package_lists_what_its_last_restore_has_left_out(bool isOnDisk)
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new() { DataDirectory = isOnDisk ? Root : null }, Token);

        await kafka.RestoreAsync(Write(new SavedState { Acls = [AclOf("bug")] }), Token);
        Assert.StartsWith("ACLs are", Assert.Single(kafka.LeftOut), StringComparison.Ordinal);

        await kafka.RestoreAsync(Write(new SavedState()), Token);
        Assert.Empty(kafka.LeftOut);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_addition_reports_topic_settings_passwords_and_redrive_progress(bool isRunning)
    {
        SavedState state = StateOf(RedriveProgress.TopicName);
        state.Credentials.Add(new SavedCredential("ann", 1, 4096, new byte[16], new byte[32], new byte[32]));
        await using var machine = new SavingMachine(Root);
        await machine.StartAsync();
        await machine.RestoreAsync(RestoreMode.Replace, Write(state));
        Assert.False((await machine.RestoreAsync(RestoreMode.Add, Write(state))).IsPartial);
        if (!isRunning)
        {
            await machine.EndAsync();
        }

        state.Credentials[0].StoredKey[0] = 1;
        state.Topics.AddRange(StateOf("dlq").Topics);
        state.Topics[1].Settings["errors.deadletterqueue.group.enable"] = "true";
        state.Topics[1].Settings["remote.storage.enable"] = "true";
        StateReport report = await machine.RestoreAsync(RestoreMode.Add, Write(state));

        string[] parts = ["remote.storage.enable", "users are left out (ann)", "progress are left out (dlq)"];
        Assert.All(parts, part => Assert.Contains(part, string.Join(' ', report.Warnings), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_restore_without_a_topic_setting_or_a_schema_version_is_partial(bool isRunning)
    {
        string mine = SchemaRecords.WriteState(_folder.Path, "mine", SchemaRecords.Schema("a", 1, 1, "A"));
        string theirs = SchemaRecords.WriteState(_folder.Path, "theirs", SchemaRecords.Schema("a", 1, 2, "B"));
        SavedState tiered = StateOf("tiered");
        tiered.Topics[0].Settings["remote.storage.enable"] = "true";
        await using var machine = new SavingMachine(Root);
        await machine.StartAsync();
        Assert.False((await machine.RestoreAsync(RestoreMode.Replace, mine)).IsPartial);
        if (!isRunning)
        {
            await machine.EndAsync();
        }

        StateReport added = await machine.RestoreAsync(RestoreMode.Add, theirs);
        StateReport replaced = await machine.RestoreAsync(RestoreMode.Replace, Write(tiered));

        Assert.Equal((true, true), (added.IsPartial, replaced.IsPartial));
        Assert.Equal(!isRunning, replaced.Warnings.Any(line => line.Contains("replaces an earlier one", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task An_undo_file_has_the_startup_defaults_which_an_undo_does_not_set()
    {
        var defaults = new Dictionary<string, string> { ["log.retention.ms"] = "7200000" };
        await using (TestKafka kafka = await TestKafka.StartAsync(new() { Settings = defaults, DataDirectory = Root }, Token))
        {
            await kafka.CreateTopicAsync("prices");
            await kafka.RestoreAsync(Write(new SavedState()), Token);
        }

        string undo = Directory.GetFiles(Root, RestoreFiles.UndoName, SearchOption.AllDirectories).Single();
        Assert.Equal("7200000", StateReader.ReadState(() => File.OpenRead(undo)).TopicDefaults?["retention.ms"]);

        await using var machine = new SavingMachine(Path.GetDirectoryName(undo)!);
        await machine.StartAsync();
        await machine.RestoreAsync(RestoreMode.Undo);
        string saved = $"{NewPath()}.zst";
        machine.Save(saved);
        Assert.Empty(Assert.Single(StateReader.ReadState(() => File.OpenRead(saved)).Topics).Settings);
    }

    private static SavedState StateOf(string topic, bool isShareGroup = false) => new()
    {
        Topics = [new SavedTopic(topic, 1) { Partitions = [new SavedPartition { Start = 7, End = 7 }] }],
        Groups = [new SavedGroup("billing", isShareGroup) { Positions = [new SavedPosition(topic, 0, 7)] }],
    };

    private static SavedAcl AclOf(string prefix, AclPermissionType permission = AclPermissionType.Allow) =>
        new((sbyte)AclResourceType.Topic, prefix, (sbyte)AclPatternType.Prefixed, "User:bob", "*", (sbyte)AclOperation.Read, (sbyte)permission);

    private static SavedQuota QuotaOf(string? user) => new("producer_byte_rate", 1000) { Entity = { ["user"] = user } };

    private Task<TestKafka> StartAsync(SavedState state)
    {
        var settings = new Dictionary<string, string>
        {
            ["authorizer.class.name"] = BrokerConfig.AuthorizerClass,
            ["super.users"] = "User:ANONYMOUS",
        };
        return TestKafka.StartAsync(new() { From = [Write(state)], DataDirectory = Root, Settings = settings }, Token);
    }

    private async Task<SavedState> SaveAsync(TestKafka kafka)
    {
        string path = NewPath();
        await kafka.SaveAsync(path, withPasswords: true, Token);
        return StateReader.ReadState(() => File.OpenRead(path));
    }

    private string Write(SavedState state)
    {
        string path = NewPath();
        StateWriter.WriteFile(state, path, 0, Token);
        return path;
    }

    private string NewPath()
    {
        _files++;
        return Path.Combine(_folder.Path, $"{_files}.tar");
    }
}
