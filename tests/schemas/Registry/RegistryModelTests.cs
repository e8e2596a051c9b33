using System.Text;
using Compat.Schemas.Registry;
using Compat.Schemas.Registry.Decisions;
using static Compat.Schemas.Tests.Registry.MemoryRegistry;

namespace Compat.Schemas.Tests.Registry;

/// <summary>Random requests on a few subjects. A restart must change nothing, however much of the log was compacted.</summary>
public class RegistryModelTests
{
    private static readonly string[] Names = ["a", "b", "c", ":.east:a", ":.east:b"];
    private static readonly string[] Scopes = [.. Names, "", ":.east:", ":.__GLOBAL:"];

    [Fact]
    public void The_state_replayed_from_the_full_and_from_the_compacted_log_equals_the_live_state()
    {
        int accepted = 0;
        int seeds = TestSeeds.Run(quick: 6, all: 60, seed =>
        {
            var random = new Random(seed);
            int acceptedBefore = accepted;
            var live = new MemoryRegistry();
            Dictionary<string, string> givenOut = [];
            for (int step = 0; step < 250; step++)
            {
                int records = live.Log.Count;
                try
                {
                    Step(live, random, givenOut);
                }
                catch (RegistryException)
                {
                    Assert.Equal(records, live.Log.Count);
                }

                if (live.Log.Count > records && (++accepted - acceptedBefore) % 4 == 0)
                {
                    string expected = $"seed {seed}, step {step}\n{Describe(live)}";
                    int cleaned = random.Next(live.Log.Count);
                    var compacted = new MemoryRegistry(live.Compacted());
                    var partly = new MemoryRegistry([.. new MemoryRegistry(live.Log[..cleaned]).Compacted(), .. live.Log[cleaned..]]);
                    Assert.All([new(live.Log), compacted, partly], replayed => Assert.Equal(expected, $"seed {seed}, step {step}\n{Describe(replayed)}"));
                    live = random.Next(4) == 0 ? compacted : live;
                }
            }
        });

        Assert.InRange(accepted, 67 * seeds, 250 * seeds);
    }

    private static void Step(MemoryRegistry registry, Random random, Dictionary<string, string> givenOut)
    {
        string name = Names[random.Next(Names.Length)], scope = Scopes[random.Next(Scopes.Length)];
        string schema = $$"""{"type":"int","n":{{random.Next(12)}}}""";
        object[] references = random.Next(6) == 0 ? Reference(Names[random.Next(Names.Length)], random.Next(-1, 3)) : [];
        switch (random.Next(16))
        {
            case < 5:
                int highest = registry.State.FindContext(SubjectNames.ContextOf(name))?.MaxId ?? 0;
                FoundSchema found = registry.Register(name, new { schema, references, metadata = random.Next(8) == 0 ? new { } : null });

                // An id means one schema for ever. Only an import may give a freed id to another.
                string id = $"{SubjectNames.ContextOf(name)}{found.Id}";
                Assert.Equal(givenOut.TryAdd(id, found.Content.GuidText), found.Id > highest);
                Assert.Equal(givenOut[id], found.Content.GuidText);
                break;
            case < 8:
                FoundSchema imported = registry.Register(name, new { schema, references, id = random.Next(1, 30), version = random.Next(6) });
                givenOut[$"{SubjectNames.ContextOf(name)}{imported.Id}"] = imported.Content.GuidText;
                break;
            case < 10:
                registry.Delete(name, random.Next(1, 6), permanent: random.Next(2) == 0);
                break;
            case < 12:
                registry.Delete(name, permanent: random.Next(3) == 0);
                break;
            case 12:
                registry.SetMode(scope, random.GetItems(["IMPORT", "IMPORT", "READWRITE", "READWRITE", "READONLY"], 1)[0], force: random.Next(2) == 0);
                break;
            case 13:
                registry.Run(call => call.DeleteMode(scope, recursive: random.Next(2) == 0));
                break;
            case 14:
                registry.Configure(scope, new { compatibility = random.Next(2) == 0 ? "FULL_TRANSITIVE" : null, normalize = random.Next(2) == 0 });
                break;
            default:
                registry.Do(random.Next(2) == 0 ? call => call.DeleteConfig(scope) : call => call.DeleteContext(":.east:"));
                break;
        }
    }

    /// <summary>What the API tells about every subject, id and GUID.</summary>
    private static string Describe(MemoryRegistry registry) => registry.Run(call =>
    {
        var text = new StringBuilder().AppendJoin(',', call.ListContexts("", All)).Append(' ').Append(call.State.StoredBytes).AppendLine();
        foreach (string scope in Scopes)
        {
            text.Append(Encoding.UTF8.GetString(call.GetConfig(scope, inherit: true).Write(new(), "level", scope).Written.Span))
                .AppendLine($"{call.GetMode(scope, inherit: true)} {call.State.FindContext(scope)?.MaxId ?? 0}");
        }

        foreach (FoundSchema schema in call.ListSchemas(":*:", Deleted.Included, latestOnly: false, withAliases: false, "", All))
        {
            string context = SubjectNames.ContextOf(schema.Subject);
            Assert.Equal(schema.Text, call.GetById(schema.Id, context).Text);
            text.Append($"{schema.Subject} {schema.Version} {schema.Id} {schema.IsDeleted} {schema.Content.GuidText} {call.GetById(schema.Id, context).Subject} uses ")
                .AppendJoin(',', call.ListUsesOfId(schema.Id, context, Deleted.Included, All).Select(use => use.Subject + use.Version)).Append(" ids ")
                .AppendJoin(',', call.ListByGuid(schema.Content.GuidText).Select(use => use.Id)).Append(" referrers ")
                .AppendJoin(',', call.ListReferrers(schema.Subject, schema.Version, Deleted.Included, All)).AppendLine();
        }

        return text.ToString();
    });
}
