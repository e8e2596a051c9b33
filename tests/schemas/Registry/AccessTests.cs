using Compat.Schemas.Registry;
using Compat.Schemas.Registry.Decisions;
using static Compat.Schemas.Tests.Registry.MemoryRegistry;

namespace Compat.Schemas.Tests.Registry;

public class AccessTests
{
    private readonly MemoryRegistry _registry = new();
    private readonly FoundSchema _secret;

    public AccessTests()
    {
        _secret = _registry.Register("secret", AvroRecord("Hidden"));
        _registry.Register("mine-bridge", new { schema = AvroRecord("Bridge"), references = Reference("secret") });
        _registry.Register("mine", "\"int\"");
        _registry.Register("shared", "\"int\"");
        _registry.Register("secret-user", new { schema = "\"long\"", references = Reference("mine") });
        _registry.Register(":.east:mine-too", "\"int\"");
        _registry.Register("dropbox", AvroRecord("Hidden"));
        _registry.Configure("mine-alias", new { alias = "secret" });
        _registry.Access = new Rights();
    }

    [Fact]
    public void Lists_leave_out_what_the_caller_may_not_read()
    {
        Assert.Equal(["mine", "mine-bridge"], _registry.Subjects());
        Assert.Equal(["mine", "mine-bridge"], _registry.Run(call => call.ListSchemas(":*:", Deleted.Included, false, withAliases: true, "", All)).Select(schema => schema.Subject));
        Assert.Equal("mine", Assert.Single(_registry.Run(call => call.ListUsesOfId(3, "", Deleted.Included, All))).Subject);
        Assert.Empty(_registry.Run(call => call.ListReferrers("mine", 1, Deleted.Included, All)));
        Assert.Empty(_registry.Run(call => call.ListByGuid(_secret.Content.GuidText)));
        Assert.DoesNotContain("secret", _registry.Refuses(42206, () => _registry.Delete("mine")));
    }

    [Fact]
    public void An_id_needs_one_readable_subject_and_shows_that_one()
    {
        Assert.Equal(["mine", "mine"], [_registry.ById(3).Subject, _registry.ById(3, "shared").Subject]);
        _registry.Refuses(40301, () => _registry.ById(_secret.Id, "mine"));
        _registry.Refuses(40403, () => _registry.Run(call => call.GetByGuid(_secret.Content.GuidText)));
    }

    [Fact]
    public void No_detour_leads_to_another_subjects_schema()
    {
        Action[] detours =
        [
            () => _registry.Versions("mine-alias"),
            () => _registry.Register("mine-alias", "\"int\""),
            () => _registry.Run(call => call.GetVersion("mine-too", 1, false)),
            () => _registry.Run(call => call.GetVersion("mine-bridge", 1, false).InFormat(call, "resolved")),
            () => _registry.Register("mine-new", new { schema = "\"int\"", references = Reference("mine-bridge") }),
            () => _registry.Register("mine-new", new { schema = "\"int\"", references = Reference("missing") }),
            () => _registry.Register("dropbox", new { metadata = new { } }),
        ];

        Assert.All(detours, detour => _registry.Refuses(40301, detour));
        Assert.DoesNotContain("oldSchema:", _registry.Refuses(40901, () => _registry.Register("dropbox", "\"int\"")));
    }

    [Fact]
    public void Each_change_needs_its_right()
    {
        Action[] changes =
        [
            () => _registry.Delete("dropbox"),
            () => _registry.Delete("dropbox", 1),
            () => _registry.Configure("dropbox", new { }),
            () => _registry.Configure("", new { }),
            () => _registry.SetMode(":.east:", "READONLY"),
            () => _registry.Run(call => call.DeleteConfig("")),
            () => _registry.Run(call => call.DeleteMode("", recursive: true)),
            () => _registry.Do(call => call.DeleteContext(":.west:")),
        ];

        Assert.All(changes, change => _registry.Refuses(40301, change));
    }

    /// <summary>Everything on subjects that begin with "mine", and writing to "dropbox".</summary>
    private sealed class Rights : IRegistryAccess
    {
        public bool Allows(RegistryRight right, string? subject) =>
            subject?.StartsWith("mine", StringComparison.Ordinal) == true || (subject == "dropbox" && right == RegistryRight.Write);
    }
}
