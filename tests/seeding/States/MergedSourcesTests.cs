using Compat.Operations.States;
using Compat.Seeding.Declarations;
using Compat.Seeding.States;
using Compat.Seeding.Tests.Declarations;
using Compat.Server.Hosting;
using Compat.Testing;
using static Compat.Seeding.Tests.States.SchemaRecords;

namespace Compat.Seeding.Tests.States;

public sealed class MergedSourcesTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly HttpClient _http = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Two_states_with_different_schema_ids_load_together()
    {
        string[] files = [State("a", id: 5), State("b", id: 2)];
        await using TestKafka kafka = await TestKafka.StartAsync(new() { Brokers = 3, From = files }, Token);
        Assert.Equal("""["a","b"]""", await SubjectsAsync(kafka));
    }

    [Fact]
    public async Task Two_states_with_one_id_for_two_schemas_are_refused()
    {
        var error = await Assert.ThrowsAsync<BrokerStartException>(() => StartAsync(State("a", id: 1), State("b", id: 1)));
        Assert.Contains("a.tar: 1 (b)", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_state_is_refused_for_a_taken_schema_id_and_merged_for_a_free_one()
    {
        await (await StartAsync(State("a", id: 1))).DisposeAsync();

        var error = await Assert.ThrowsAsync<BrokerStartException>(() => StartAsync(State("b", id: 1)));
        await using TestKafka kafka = await StartAsync(State("c", id: 2));

        Assert.Contains("the broker's registry: 1 (b)", error.Message, StringComparison.Ordinal);
        Assert.Equal(0, kafka.PartitionsOf("b"));
        Assert.Equal("""["a","c"]""", await SubjectsAsync(kafka));
    }

    [Fact]
    public async Task A_restart_with_the_same_state_does_not_revive_a_deleted_subject()
    {
        string state = State("a", id: 1);
        await using (TestKafka first = await StartAsync(state))
        {
            using HttpResponseMessage response = await _http.DeleteAsync(new Uri($"{first.SchemaRegistryUrl}/subjects/a"), Token);
        }

        await using TestKafka second = await StartAsync(state);
        Assert.Equal("[]", await SubjectsAsync(second));
    }

    [Fact]
    public void A_declared_topic_takes_the_values_that_it_does_not_name_from_the_state()
    {
        var files = Declared.Yaml("topics: { prices: { configs: { retention.ms: 5 } } }");
        DeclarationSet set = files.Read();
        var saved = new SavedTopic("prices", 3)
        {
            Partitions = { new(), new() },
            Settings = { ["cleanup.policy"] = "compact", ["retention.ms"] = "9" },
        };

        new StateDeclarations(set, files.ContextOf(Declared.ConfigOf())).AddTopic(saved, "state.tar", []);

        DeclaredTopic topic = Assert.Single(set.Topics);
        Assert.Equal((2, 3), (topic.Partitions, topic.Replicas));
        Assert.Equal(("compact", "5"), (topic.Configs["cleanup.policy"], topic.Configs["retention.ms"]));
        Assert.Contains("retention.ms=5 instead of 9", Assert.Single(files.Log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void A_state_s_overridden_password_and_cluster_setting_are_named()
    {
        var files = Declared.Yaml(ResourceTests.User + ResourceTests.Secret);
        var declarations = new StateDeclarations(files.Read(), files.ContextOf(Declared.ConfigOf()));
        var second = new SavedState { ClusterSettings = { ["message.max.bytes"] = "2" } };
        second.Credentials.Add(new SavedCredential("ann", 2, 4096, new byte[16], new byte[64], new byte[64]));

        declarations.AddSettingsAndAccess(new SavedState { ClusterSettings = { ["message.max.bytes"] = "1" } }, "first.tar");
        declarations.AddSettingsAndAccess(second, "second.tar");

        Assert.Collection(
            files.Log.Lines,
            line => Assert.Contains("earlier state's value for message.max.bytes", line, StringComparison.Ordinal),
            line => Assert.Contains("ann gets the password of a.yaml", line, StringComparison.Ordinal));
    }

    private string State(string name, int id) => WriteState(_folder.Path, name, Schema(name, 1, id, name));

    private Task<TestKafka> StartAsync(params string[] files) =>
        TestKafka.StartAsync(new() { From = files, DataDirectory = Path.Combine(_folder.Path, "data") }, Token);

    private Task<string> SubjectsAsync(TestKafka kafka) => _http.GetStringAsync(new Uri($"{kafka.SchemaRegistryUrl}/subjects"), Token);
}
