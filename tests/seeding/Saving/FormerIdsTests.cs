using Compat.Brokers.Platform;
using Compat.Log.States;
using Compat.Log.Storage;
using Compat.Schemas.Registry.Merging;
using Compat.Seeding.Saving;
using Compat.Seeding.Sources;
using Compat.Seeding.States;
using Compat.Seeding.Tests.Declarations;
using Compat.Seeding.Tests.Start;
using Compat.Wire;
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

    private static SeedTarget TargetOf(GatedCluster cluster) => new(new Declared().ContextOf(cluster.Brokers[0].Config), cluster.Brokers, []);
}
