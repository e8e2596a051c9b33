using System.Text;
using Compat.Schemas.Registry;
using Compat.Schemas.Registry.Decisions;
using static Compat.Schemas.Tests.Registry.MemoryRegistry;

namespace Compat.Schemas.Tests.Registry;

public class RegistrationTests
{
    private readonly MemoryRegistry _registry = new();

    [Fact]
    public void A_schema_has_one_id_in_a_context_and_one_guid_in_all()
    {
        _registry.Register("first", "\"int\"");
        FoundSchema a = _registry.Register("a", "\"long\""), b = _registry.Register("b", """{ "type": "long" }"""), east = _registry.Register(":.east:a", "\"long\"");

        Assert.Equal([2, 2, 1], [a.Id, b.Id, east.Id]);
        Assert.Equal(a.Content.GuidText, east.Content.GuidText);
        Assert.Same(_registry.ById(2, "a").Content, _registry.ById(2, "b").Content);
        Assert.Equal([2, 1], _registry.Run(call => call.ListByGuid(a.Content.GuidText)).Select(use => use.Id));
    }

    [Fact]
    public void A_known_schema_gets_its_id_without_a_write_even_in_read_only_mode()
    {
        _registry.Register("s", """{"type":"int","x":1,"y":2}""");
        _registry.Register("s", "\"long\"");
        _registry.SetMode("", "READONLY");
        int records = _registry.Log.Count;

        // The second search knows the versions' fingerprints.
        Assert.Equal(1, _registry.Register("s", """{"y":2,"x":1,"type":"int"}""").Version);
        Assert.Equal(1, _registry.Register("s", """{"y":2,"type":"int","x":1}""").Version);
        Assert.Equal(records, _registry.Log.Count);
        _registry.Refuses(42205, () => _registry.Register("s", "\"double\""));
    }

    [Fact]
    public void Schemas_whose_guids_are_equal_by_accident_get_their_own_ids()
    {
        FoundSchema one = _registry.Register("a", new { schema = "\"int\"", metadata = new { properties = new { a = "bc" } } });
        FoundSchema other = _registry.Register("b", new { schema = "\"int\"", metadata = new { properties = new { ab = "c" } } });

        Assert.Equal(one.Content.GuidText, other.Content.GuidText);
        Assert.NotEqual(one.Id, other.Id);
        Assert.Equal(one.Id, _registry.Register("c", new { schema = "\"int\"", metadata = new { properties = new { a = "bc" } } }).Id);
    }

    [Theory]
    [InlineData("NONE", "a,b,c", true)]
    [InlineData("BACKWARD", "b", true)]
    [InlineData("BACKWARD", "a,b,c", false)]
    [InlineData("BACKWARD_TRANSITIVE", "b", false)]
    [InlineData("FORWARD", "a,b,c", true)]
    [InlineData("FORWARD", "a", false)]
    [InlineData("FORWARD_TRANSITIVE", "a,b,c", false)]
    [InlineData("FORWARD_TRANSITIVE", "a,b,z", true)]
    [InlineData("FULL", "b,a", true)]
    [InlineData("FULL", "a", false)]
    [InlineData("FULL_TRANSITIVE", "b,a", false)]
    public void The_level_decides_the_direction_and_the_versions(string level, string fields, bool isCompatible)
    {
        _registry.Configure("s", new { compatibility = "NONE" });
        _registry.Register("s", AvroRecord("R", "a", "z"));
        _registry.Register("s", AvroRecord("R", "a", "b"));
        _registry.Configure("s", new { compatibility = level });

        Assert.Equal(isCompatible, _registry.Run(call => call.CheckCompatibility("s", 0, Request(AvroRecord("R", fields.Split(','))), verbose: false)).Count == 0);
    }

    [Fact]
    public void A_refusal_names_the_difference_the_version_and_the_level()
    {
        _registry.Register("a/b", AvroRecord("R", "a"));

        string message = _registry.Refuses(40901, () => _registry.Register("a/b", AvroRecord("R", "a", "price")));

        Assert.StartsWith("Schema being registered is incompatible with an earlier schema for subject \"a/b\"", message);
        Assert.All(["errorType:'READER_FIELD_MISSING_DEFAULT_VALUE'", "price", "oldSchemaVersion: 1", "'BACKWARD'", "PUT /config/a%2Fb"], part => Assert.Contains(part, message));
        Assert.Contains("different schema type", _registry.Refuses(40901, () => _registry.Register("a/b", new { schemaType = "JSON", schema = "{}" })));
    }

    [Fact]
    public void Metadata_is_inherited_merged_with_the_config_and_groups_versions()
    {
        _registry.Configure("s", new
        {
            compatibilityGroup = "major",
            defaultMetadata = new { properties = new { major = "1", tier = "low" } },
            overrideMetadata = new { properties = new { site = "north" } },
        });
        _registry.Register("s", "\"int\"");
        _registry.Refuses(40901, () => _registry.Register("s", "\"string\""));
        _registry.Register("s", new { schema = "\"string\"", metadata = new { properties = new { major = "2", site = "south" } } });

        FoundSchema third = _registry.Register("s", "\"bytes\"");

        Assert.Equal("""{"properties":{"major":"2","site":"north","tier":"low"}}""", Encoding.UTF8.GetString(third.Content.Metadata!.Json));
        Assert.Equal(3, _registry.LookUp("s", "\"bytes\"").Version);
        Assert.Equal(1, _registry.Run(call => call.GetLatestWithMetadata("s", ["major"], ["1"], includeDeleted: false)).Version);
    }

    [Fact]
    public void A_requested_version_must_be_the_next_and_becomes_metadata()
    {
        _registry.Refuses(42201, () => _registry.Register("s", new { schema = "\"int\"", version = 2 }));

        FoundSchema first = _registry.Register("s", new { schema = "\"int\"", version = 1 });

        Assert.Equal("1", first.Content.Metadata!["confluent:version"]);
        Assert.Equal(first.Id, _registry.Register("s", "\"int\"").Id);
        Assert.NotEqual(first.Id, _registry.Register("s", new { schema = "\"int\"", version = 2 }).Id);
    }

    [Fact]
    public void An_import_keeps_ids_versions_and_what_new_schemas_may_not_have()
    {
        const string BadDefault = """{"type":"record","name":"R","fields":[{"name":"n","type":"int","default":"x"}]}""";
        _registry.Refuses(42205, () => _registry.Register("s", new { schema = "\"int\"", id = 50 }));
        _registry.Refuses(42201, () => _registry.Register("s", BadDefault));
        _registry.SetMode("s", "IMPORT");

        _registry.Register("s", new { schema = BadDefault, id = 50, version = 7 });
        _registry.Register("s", new { schema = "\"int\"", id = 20, version = 3 });

        Assert.Equal([3, 7], _registry.Versions("s"));
        _registry.Refuses(42205, () => _registry.Register("s", new { schema = "\"long\"", id = 50 }));
        _registry.Refuses(42205, () => _registry.Register("s", "\"long\""));
        _registry.Refuses(42205, () => _registry.SetMode("", "IMPORT"));
        Assert.Equal(51, _registry.Register("other", "\"long\"").Id);
    }

    [Fact]
    public void Ids_and_versions_do_not_wrap_around()
    {
        _registry.SetMode("s", "IMPORT");
        _registry.Register("s", new { schema = "\"int\"", id = int.MaxValue, version = int.MaxValue });

        _registry.Refuses(42205, () => _registry.Register("s", new { schema = "\"long\"", id = 1 }));
        _registry.Refuses(42205, () => _registry.Register("other", "\"long\""));
    }

    [Fact]
    public void An_alias_and_a_name_without_its_context_find_the_subject()
    {
        _registry.Register("here", "\"int\"");
        _registry.Register(":.east:there", "\"long\"");
        _registry.Configure(":.east:short", new { alias = "there" });

        Assert.Equal(":.east:there", _registry.LookUp(":.east:short", "\"long\"").Subject);
        Assert.Equal(":.east:there", _registry.LookUp("there", "\"long\"").Subject);
        Assert.Equal([":.east:there", "here"], [_registry.ById(1, "there").Subject, _registry.ById(1, "unknown").Subject]);
        _registry.Refuses(40403, () => _registry.ById(1, ":.east:unknown"));
        _registry.Refuses(40401, () => _registry.Versions("there"));
    }

    [Theory]
    [InlineData("", "ab,b")]
    [InlineData("a", "ab")]
    [InlineData(":.:a", "ab")]
    [InlineData(":*:a", ":.e:a,:.east:ab,ab")]
    [InlineData(":.e", ":.e:a,:.east:ab")]
    [InlineData(":.e:", ":.e:a")]
    [InlineData("z", "")]
    public void A_prefix_selects_subjects_of_its_contexts(string prefix, string expected)
    {
        Assert.Empty(_registry.Subjects(prefix));
        Array.ForEach(["b", "ab", ":.east:ab", ":.e:a"], subject => _registry.Register(subject, "\"int\""));

        Assert.Equal(expected, string.Join(',', _registry.Subjects(prefix)));
    }

    [Fact]
    public void Sizes_and_names_have_limits_and_a_full_registry_can_be_emptied()
    {
        var small = new MemoryRegistry(options: new() { MaxRecordBytes = 1000, MaxStoredBytes = 100 });
        small.Refuses(42209, () => small.Register("s", AvroRecord(new string('A', 1000))));
        small.Refuses(42209, () => small.Register("s", AvroRecord(new string('A', 900))));
        Assert.All([new string('s', 2001), "a\u0085", "__GLOBAL", ":.__GLOBAL:s", ":.east:", ":*:s"], name => small.Refuses(42208, () => small.Register(name, "\"int\"")));
        small.Register("s", "\"int\"");
        Assert.Contains("full", small.Refuses(42205, () => small.Register("t", "\"int\"")));
        small.Refuses(42205, () => small.Configure("t", new { normalize = true }));

        small.Delete("s");
        small.Delete("s", permanent: true);

        Assert.Equal(2, small.Register("t", "\"int\"").Id);
    }

    [Fact]
    public void A_large_schema_is_compared_outside_the_lock_and_again_if_the_subject_changes_meanwhile()
    {
        string doc = new('.', SchemaWork.MaxBytesUnderLock);
        string Large(params string[] fields) => AvroRecord("R", fields).Insert(1, $"\"doc\":\"{doc}\",");
        _registry.Register("dry", Large("a", "b"));
        int turns = 0;
        _registry.BeforeTurn = () => turns++;
        _registry.Register("dry", Large("a"));
        Assert.InRange(turns, 3, 6);

        // The same work on another subject. Before its last turn, another writer removes the field.
        doc += "2";
        _registry.BeforeTurn = null;
        _registry.Register("s", Large("a", "b"));
        _registry.BeforeTurn = () =>
        {
            if (--turns == 0)
            {
                _registry.Register("s", Large("b"));
            }
        };

        Assert.Equal(40901, Assert.Throws<RegistryException>(() => _registry.Register("s", Large("a"))).ErrorCode);
    }

    [Fact]
    public void A_request_ends_although_another_writer_always_comes_in_between()
    {
        string Large(int doc) => $$"""{"type":"fixed","name":"F","size":1,"doc":"{{doc}}{{new string('.', SchemaWork.MaxBytesUnderLock)}}"}""";
        int others = 0;
        _registry.BeforeTurn = () => _registry.Register("s", Large(++others));

        Assert.Equal(_registry.Register("s", Large(0)).Version, others + 1);
    }
}
