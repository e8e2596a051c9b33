using Compat.Platform.Files;
using Compat.Platform.Processes;
using Compat.Seeding.Sources;
using Compat.Seeding.Start;
using Compat.Server.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Seeding.Tests.Start;

public sealed class SeedFilesTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    [Theory]
    [InlineData("topics.yaml", SeedKind.Declarations, "topics")]
    [InlineData("Topics.YML", SeedKind.Declarations, "Topics")]
    [InlineData("users.json", SeedKind.Declarations, "users")]
    [InlineData("shop.orders.jsonl", SeedKind.Records, "shop.orders")]
    [InlineData("orders.jsonl.gz", SeedKind.Records, "orders")]
    [InlineData("orders.ndjson.zst", SeedKind.Records, "orders")]
    [InlineData("bug.tar.zst", SeedKind.State, "bug")]
    [InlineData("bug.tgz", SeedKind.State, "bug")]
    [InlineData("bug.tar", SeedKind.State, "bug")]
    public void The_ending_says_what_a_file_is(string name, SeedKind kind, string stem)
    {
        SeedFile file = Assert.Single(new SeedFiles([Create(name)]).Found);
        Assert.Equal((kind, stem), (file.Kind, file.Stem));
    }

    [Fact]
    public void A_folder_is_read_in_the_order_of_names_and_no_file_twice()
    {
        string[] names = ["b.jsonl", "02.yaml", "a.jsonl", "10.yaml", "z.jsonl"];
        string[] paths = [.. names.Select(Create)];
        var files = new SeedFiles([paths[^1], _folder.Path, Path.Combine(_folder.Path, ".", "a.jsonl")]);
        Assert.Equal(["z", "02", "10", "a", "b"], files.Found.Select(file => file.Stem));
        Assert.Null(files.Warning);
    }

    [Fact]
    public void Scripts_unknown_endings_and_subfolders_are_one_warning_and_hidden_files_none()
    {
        Array.ForEach(["init.sh", "topics.yaml.gz", "._topics.yaml", "Thumbs.db", "Desktop.ini", "..data/topics.yaml", "more/topics.yaml"], name => Create(name));
        var files = new SeedFiles([_folder.Path]);
        Assert.Empty(files.Found);
        Assert.StartsWith("Not loaded: /init.sh, /more/, /topics.yaml.gz. ", Paths.WithSlashes(files.Warning!.Replace(_folder.Path, "", StringComparison.Ordinal)), StringComparison.Ordinal);
    }

    [Fact]
    public void Only_scripts_outside_the_image_s_script_folder_are_a_warning()
    {
        Create("init.sh");
        Assert.Null(new SeedFiles([_folder.Path], scriptFolder: _folder.Path).Warning);
        Assert.NotNull(new SeedFiles([_folder.Path], scriptFolder: "/other").Warning);
    }

    [Fact]
    public void A_missing_path_stops_the_start() => Assert.Equal(
        "nowhere.yaml: there is no such file or folder to load", Assert.Throws<BrokerStartException>(() => Plan("nowhere.yaml")).Message);

    [Fact]
    public void An_invalid_entry_of_create_topics_stops_the_start() => Assert.StartsWith(
        "create.topics: b:0 is not valid", Assert.Throws<BrokerStartException>(() => Plan(_folder.Path, "create.topics=a:1,b:0")).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("orders.jsonl")]
    [InlineData("bug.tar.zst")]
    public void A_cluster_of_several_processes_refuses_records_and_states(string name)
    {
        SeedPlan plan = Plan(Create(name), "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:1", "controller.quorum.voters=1@127.0.0.1:1,2@127.0.0.1:2");
        BrokerStartException error = Assert.Throws<BrokerStartException>(() => plan.Check(HostMachine.Time, NullLogger.Instance, TestContext.Current.CancellationToken));
        Assert.Contains($"{name}: records and states are loaded only if the whole cluster is one process", error.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private static SeedPlan Plan(string path, params string[] settings) => new(GatedCluster.Configure(1, new MemoryStorage(HostMachine.Time), settings), [path], []);

    private string Create(string name)
    {
        string path = Path.Combine(_folder.Path, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, "");
        return path;
    }
}
