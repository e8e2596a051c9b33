using System.Text;
using System.Text.Json.Nodes;
using Compat.Schemas.Registry.Merging;
using static Compat.Seeding.Tests.States.SchemaRecords;

namespace Compat.Seeding.Tests.States;

public class SchemaMergeTests
{
    [Fact]
    public void Add_writes_free_ids_once_and_skips_equal_ones()
    {
        SchemaSet target = SetOf(Schema("a", 1, 5, "A"));
        SchemaSet source = SetOf(Schema("a", 1, 5, "A"), Schema("b", 3, 2, "B", uses: "a"), Schema(":.east:c", 1, 5, "C"));

        var merge = SchemaMerge.Add(target, source);

        Assert.Empty(merge.Conflicts);
        Assert.Equal([":.east:c v1 id 5 deleted false", "b v3 id 2 deleted false"], VersionsOf(merge));
        Assert.Empty(SchemaMerge.Add(target, source).Records);
    }

    [Fact]
    public void Add_reports_an_id_of_another_schema() =>
        Assert.Equal(["1 (b)"], SchemaMerge.Add(SetOf(Schema("a", 1, 1, "A")), SetOf(Schema("b", 1, 1, "B"))).Conflicts);

    [Fact]
    public void Add_reports_free_ids_whose_references_lead_to_another_schema()
    {
        SchemaSet source = SetOf(Schema("a", 1, 2, "Other"), Schema("b", 1, 3, "B", uses: "a"), Schema("c", 1, 4, "C", uses: "b"));
        Assert.Equal(["3 (b)", "4 (c)"], SchemaMerge.Add(SetOf(Schema("a", 1, 1, "A")), source).Conflicts);
    }

    [Fact]
    public void Add_stores_a_version_with_a_taken_number_as_soft_deleted()
    {
        SchemaSet target = SetOf(Schema("a", 1, 1, "A"));
        SchemaSet source = SetOf(Schema("a", 1, 7, "Other"));

        var merge = SchemaMerge.Add(target, source);

        Assert.Equal(["a v2 id 7 deleted true"], VersionsOf(merge));
        Assert.Equal(["version 1 of a"], merge.TakenVersions);
        Assert.Empty(SchemaMerge.Add(target, source).Records);
    }

    [Fact]
    public void Add_takes_only_the_configs_of_new_subjects()
    {
        var merge = SchemaMerge.Add(SetOf(Schema("a", 1, 1, "A")), SetOf(Config(null, "NONE"), Config("a", "NONE"), Config("b", "FULL")));

        Assert.Equal(["the global config", "the config of a"], merge.SkippedSettings);
        Assert.Contains("FULL", Encoding.UTF8.GetString(Assert.Single(merge.Records).Value!), StringComparison.Ordinal);
    }

    [Fact]
    public void Add_revives_a_version_that_KeepReadable_stored_as_deleted()
    {
        SchemaSet target = SetOf();
        SchemaSet source = SetOf(Schema("a", 1, 1, "A"));

        Assert.Equal(["a v1 id 1 deleted true"], VersionsOf(SchemaMerge.KeepReadable(target, source)));
        Assert.Equal(["a v1 id 1 deleted false"], VersionsOf(SchemaMerge.Add(target, source)));
    }

    [Fact]
    public void Add_keeps_a_version_deleted_that_a_user_has_deleted_also_after_a_restore()
    {
        var live = Schema("a", 1, 1, "A");
        SchemaSet target = SetOf(live, live with { Value = [.. live.Value![..^1], .. ",\"deleted\":true}"u8] });
        SchemaSet restored = SetOf();
        SchemaMerge.KeepReadable(restored, target);

        SchemaMerge[] merges = [SchemaMerge.Add(target, SetOf(live)), SchemaMerge.Add(restored, SetOf(live))];

        Assert.All(merges, merge => Assert.Empty(merge.Records));
        Assert.All(merges, merge => Assert.Equal(["version 1 of a"], merge.DeletedVersions));
    }

    [Fact]
    public void KeepReadable_reserves_the_id_of_a_permanently_deleted_schema()
    {
        var merge = SchemaMerge.KeepReadable(SetOf(), SetOf(Schema("a", 1, 9, "A"), Schema("a", 1, 9, "A") with { Value = null }));
        Assert.Equal("""{"maxId":9}""", Encoding.UTF8.GetString(Assert.Single(merge.Records).Value!));
    }

    private static IEnumerable<string> VersionsOf(SchemaMerge merge) => merge.Records
        .Select(record => JsonNode.Parse(record.Value)!)
        .Where(value => value["id"] is not null)
        .Select(value => $"{value["subject"]} v{value["version"]} id {value["id"]} deleted {value["deleted"]}");
}
