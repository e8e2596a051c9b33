using System.Text;
using Compat.Schemas.Registry.Decisions;
using static Compat.Schemas.Tests.Registry.MemoryRegistry;

namespace Compat.Schemas.Tests.Registry;

public class ReferenceAndDeletionTests
{
    private const string Trip = """{"type":"record","name":"Trip","fields":[{"name":"to","type":"Stop"}]}""";

    private readonly MemoryRegistry _registry = new();

    [Fact]
    public void A_reference_to_the_latest_is_stored_as_a_number_and_resolved_on_request()
    {
        _registry.Refuses(42201, () => _registry.Register("trip", new { schema = Trip, references = Reference("stop") }));
        _registry.Register("stop", AvroRecord("Stop", "n"));

        FoundSchema trip = _registry.Register("trip", new { schema = Trip, references = Reference("stop", -1) });
        string resolved = Encoding.UTF8.GetString(_registry.Run(call => call.GetById(trip.Id, "").InFormat(call, "resolved")).Text);

        Assert.Equal(1, Assert.Single(trip.References).Version);
        Assert.Equal(Trip.Replace("\"Stop\"", AvroRecord("Stop", "n")), resolved);
        Assert.Equal(trip.Id, _registry.LookUp("trip", resolved).Id);
        Assert.Equal([trip.Id], _registry.Run(call => call.ListReferrers("stop", 1, Deleted.Excluded, All)));
    }

    [Fact]
    public void A_referenced_version_goes_only_after_its_referrers()
    {
        _registry.Register("stop", AvroRecord("Stop"));
        _registry.Register("trip", new { schema = Trip, references = Reference("stop") });

        Assert.Contains("'trip'", _registry.Refuses(42206, () => _registry.Delete("stop")));
        _registry.Delete("trip");
        _registry.Delete("stop", 1);
        _registry.Refuses(42201, () => _registry.Register("late", new { schema = Trip, references = Reference("stop") }));
        _registry.Refuses(42206, () => _registry.Delete("stop", 1, permanent: true));
        _registry.Delete("trip", permanent: true);
        _registry.Delete("stop", 1, permanent: true);
        Assert.Equal(0, _registry.State.StoredBytes);
    }

    [Fact]
    public void An_import_cannot_close_a_cycle()
    {
        _registry.Register("a", AvroRecord("A"));
        _registry.Register("b", new { schema = AvroRecord("B"), references = Reference("a") });
        _registry.SetMode("a", "IMPORT", force: true);

        Assert.Contains("itself", _registry.Refuses(42201, () => _registry.Register("a", new { schema = AvroRecord("C"), references = Reference("b"), id = 9, version = 1 })));
    }

    [Fact]
    public void Shared_references_are_resolved_once_and_a_chain_has_a_limit()
    {
        // Each schema refers to the two before it, which gives 2^100 paths.
        object Next(int n) => new { schema = AvroRecord($"R{n}"), references = Enumerable.Range(n - 2, 2).Reverse().Where(i => i >= 0).SelectMany(i => Reference($"s{i}")) };
        for (int n = 0; n <= RegistryLimits.MaxReferenceDepth; n++)
        {
            _registry.Register($"s{n}", Next(n));
        }

        Assert.Contains("chain", _registry.Refuses(42201, () => _registry.Register("last", Next(RegistryLimits.MaxReferenceDepth + 1))));
        object[] many = [.. Enumerable.Range(0, RegistryLimits.MaxReferences + 1).Select(i => new { name = $"n{i}", subject = "s0", version = 1 })];
        Assert.Contains("more than", _registry.Refuses(42201, () => _registry.Register("wide", new { schema = "\"int\"", references = many })));
    }

    [Fact]
    public void A_soft_deleted_schema_stays_readable_and_returns_with_its_id()
    {
        _registry.Register("s", "\"int\"");
        _registry.Register("s", "\"long\"");
        _registry.Refuses(40407, () => _registry.Delete("s", 1, permanent: true));
        _registry.Refuses(40405, () => _registry.Delete("s", permanent: true));

        _registry.Delete("s");

        _registry.Refuses(40404, () => _registry.Delete("s"));
        _registry.Refuses(40406, () => _registry.Delete("s", 1));
        _registry.Refuses(40401, () => _registry.LookUp("s", "\"int\""));
        Assert.True(_registry.ById(1).IsDeleted);
        Assert.Equal(1, _registry.LookUp("s", "\"int\"", deleted: true).Version);
        Assert.Equal(1, _registry.Register("s", "\"int\"").Id);
        Assert.Equal([2, 3], _registry.Versions("s", Deleted.Included));
    }

    [Fact]
    public void A_hard_delete_removes_the_settings_and_lets_the_context_go()
    {
        _registry.Register(":.east:s", "\"int\"");
        _registry.Configure(":.east:s", new { compatibility = "FULL" });
        _registry.SetMode(":.east:s", "READWRITE");
        _registry.Delete(":.east:s");
        _registry.Refuses(42211, () => _registry.Do(call => call.DeleteContext(":.east:")));

        _registry.Delete(":.east:s", permanent: true);
        _registry.Do(call => call.DeleteContext(":.east:"));

        _registry.Refuses(40403, () => _registry.ById(1, ":.east:"));
        _registry.Refuses(40408, () => _registry.Run(call => call.GetConfig(":.east:s", inherit: false)));
        _registry.Refuses(40409, () => _registry.Run(call => call.GetMode(":.east:s", inherit: false)));
        Assert.Equal(["."], _registry.Run(call => call.ListContexts("", All)));
        Assert.Equal(2, new MemoryRegistry(_registry.Compacted()).Register(":.east:t", "\"long\"").Id);
    }

    [Fact]
    public void Settings_fall_back_to_the_context_and_then_to_the_global_context()
    {
        _registry.Configure("", new { compatibility = "full", normalize = true });
        _registry.Configure(":.__GLOBAL:", new { compatibility = "FORWARD" });
        _registry.Configure("own", new { compatibilityGroup = "g" });
        _registry.SetMode(":.__GLOBAL:", "READONLY");
        _registry.SetMode(":.east:", "IMPORT");

        string[] subjects = ["s", "own", ":.east:s"];
        Assert.Equal(
            ["FULL True READONLY", "BACKWARD True READONLY", "FORWARD  IMPORT"],
            subjects.Select(name => _registry.Run(call => $"{call.GetConfig(name, true).Level} {call.GetConfig(name, true).Normalize} {call.GetMode(name, true)}")));
    }
}
