using Compat.Operations.States;
using Compat.Platform.Files;
using Compat.Platform.Processes;
using Compat.Schemas.Registry.Merging;
using Compat.Seeding.Saving;
using Compat.Seeding.Sources;
using Compat.Seeding.States;
using Compat.Seeding.Tests.Declarations;
using Compat.Seeding.Tests.Start;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;
using static Compat.Seeding.Tests.States.SchemaRecords;

namespace Compat.Seeding.Tests.Saving;

public class FormerIdsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task FormerIds_survive_a_process_that_ends_between_removal_and_load()
    {
        var storage = new MemoryStorage(HostMachine.Time);
        Uuid id;
        await using (GatedCluster first = await GatedCluster.StartAsync(1, storage))
        {
            await first.LoadAsync(_ => { });
            await using SeedTarget before = TargetOf(first);
            await SchemasLog.AppendAsync(before, [Schema("a", 1, 4, "A")], Token);
            id = before.ReplicasOf("orders", 0)[0].TopicId;
            FormerIds.Note(before);
            await FormerState.RemoveAsync(before, new SavedState(), hasUsers: false, Token);
            Assert.Empty(first.Topics);
        }

        await using GatedCluster second = await GatedCluster.StartAsync(1, storage);
        await using SeedTarget after = TargetOf(second);
        await FormerIds.Note(after).KeepThroughAsync(() => second.LoadAsync(_ => { }), Token);

        Assert.Equal(id, after.ReplicasOf("orders", 0)[0].TopicId);
        Assert.Equal(["4 (b)"], SchemaMerge.Add(SchemasLog.Read(after), SetOf(Schema("b", 1, 4, "B"))).Conflicts);
        Assert.DoesNotContain(storage.List("/data"), entry => entry.Name is FormerIds.TopicsFile or FormerIds.SchemasFile);
    }

    [Fact]
    public async Task RestorePlan_refuses_a_taken_schema_id_for_an_addition_and_warns_for_a_replacement()
    {
        using var folder = new TemporaryDirectory();
        string file = WriteState(folder.Path, "b", Schema("b", 1, 1, "B"));
        await using GatedCluster cluster = await GatedCluster.StartAsync(1, new MemoryStorage(HostMachine.Time));
        await using SeedTarget target = TargetOf(cluster);
        await SchemasLog.AppendAsync(target, [Schema("a", 1, 1, "A")], Token);
        using var present = FrozenCluster.Of(cluster.Brokers);

        Assert.Contains("1 (b)", Assert.Throws<SeedException>(() => Compare(RestoreMode.Add)).Message, StringComparison.Ordinal);
        Assert.Contains("1 (a)", Assert.Single(Compare(RestoreMode.Replace)), StringComparison.Ordinal);

        List<string> Compare(RestoreMode mode) =>
            new RestorePlan([cluster.Brokers[0].Config], file, mode, HostMachine.Time, NullLogger.Instance, Token).Compare(present, Token);
    }

    private static SeedTarget TargetOf(GatedCluster cluster) =>
        new(new Declared().ContextOf(cluster.Brokers[0].Config), cluster.Brokers, []);
}
