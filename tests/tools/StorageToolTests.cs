using System.Text.RegularExpressions;
using Compat.Brokers.Hosting;
using Compat.Text.Settings;

namespace Compat.Tools.Tests;

public sealed class StorageToolTests : IDisposable
{
    private const string DirectoryId = "MvDxzVmcRsaTz33bUuRU6A";

    private readonly FormattedNode _node = new();

    [Fact]
    public async Task A_broker_starts_with_the_formatted_id_features_users_and_voters()
    {
        string output = (await _node.FormatAsync(
            "-r", "4.0", "-f", "transaction.version=1", "-S", "SCRAM-SHA-512=[name=ann,iterations=8192,password=\"a=b\"]", "-I", $"3@{_node.ControllerAddress}:{DirectoryId}")).Succeeded();
        Assert.Contains("(name='ann', mechanism=2, salt=[hidden], storedKey=[hidden], serverKey=[hidden], iterations=8192)", output);
        Assert.EndsWith(
            $"metadataVersionLevel=25, source=format command)\nFormatting dynamic metadata voter directory {_node.First} with metadata.version 4.0-IV3.\n"
            + $"Formatting data directory {_node.Second} with metadata.version 4.0-IV3.\n",
            output);

        await using Broker broker = await _node.StartAsync();

        Assert.Equal(FormattedNode.ClusterId, broker.ClusterId);
        using var login = new ToolCall();
        login.Files["ann.properties"] = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\n"
            + "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username=\"ann\" password=\"a=b\";";
        (await login.StartAsync("topics", "--bootstrap-server", _node.SaslAddress, "--command-config", "ann.properties", "--list")).Succeeded();
        string log = await DumpAsync(Path.Combine(_node.First, "__cluster_metadata-0", "00000000000000000000.log"));
        Assert.Equal(["metadata.version=25", "group.version=1", "transaction.version=1"], FeaturesOf(log));
        Assert.Contains($"\"voters\":[{{\"voterId\":3,\"voterDirectoryId\":\"{DirectoryId}\"", log);
        Assert.Equal(
            $"Found log directories:\n  {_node.First}\n  {_node.Second}\n\nFound metadata: {{cluster.id={FormattedNode.ClusterId}, directory.id={DirectoryId}, node.id=3, version=1}}\n\n",
            (await _node.StorageAsync("info")).Succeeded());
    }

    [Theory]
    [InlineData("sasl.enabled.mechanisms=")]
    [InlineData("inter.broker.listener.name=SASL_PLAINTEXT\ncontroller.quorum.bootstrap.servers=127.0.0.1:1,127.0.0.1:2")]
    public async Task Incomplete_login_settings_stop_the_start_but_not_the_formatting(string settings)
    {
        _node.MoreSettings = settings;

        (await _node.FormatAsync("--standalone")).Succeeded();

        Assert.Contains(FormattedNode.ClusterId, (await _node.StorageAsync("info")).Succeeded());
        Assert.Contains("sasl.", (await Assert.ThrowsAsync<ConfigException>(_node.StartAsync)).Message);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Static_and_standalone_quorums_start_with_the_latest_features(bool isStatic)
    {
        _node.MoreSettings = isStatic ? $"controller.quorum.voters=3@{_node.ControllerAddress}" : "";

        (await _node.FormatAsync(isStatic ? [] : ["--standalone"])).Succeeded();
        await using Broker broker = await _node.StartAsync();

        string log = await DumpAsync(Path.Combine(_node.First, "__cluster_metadata-0", "00000000000000000000.log"));
        Assert.Equal(["metadata.version=33", "eligible.leader.replicas.version=1", "group.version=1", "share.version=2", "streams.version=1", "transaction.version=2"], FeaturesOf(log));
        Assert.Equal(isStatic, !log.Contains("KRaftVoters", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Formatted_directories_are_never_overwritten()
    {
        (await _node.FormatAsync("-s")).Succeeded();
        byte[] snapshot = File.ReadAllBytes(_node.Snapshot);

        Assert.Equal("All of the log directories are already formatted.\n", (await _node.FormatAsync("-s", "-g")).Succeeded());
        Assert.Contains($"Expected other, but read {FormattedNode.ClusterId}", (await _node.FormatAsync("-s", "-g", "-t", "other")).Error);
        Directory.Delete(_node.Second, recursive: true);
        Assert.EndsWith($"Found problem:\n  {_node.Second} does not exist\n\n", (await _node.StorageAsync("info")).Out);
        Assert.Equal(
            new ToolResult(1, "", $"Log directory {_node.First} is already formatted. Use --ignore-formatted to ignore this directory and format the others.\n"),
            await _node.FormatAsync("-s"));
        Assert.EndsWith($")\nFormatting data directory {_node.Second} with metadata.version 4.4-IV2.\n", (await _node.FormatAsync("-s", "-g")).Succeeded());
        Assert.Equal(snapshot, File.ReadAllBytes(_node.Snapshot));
    }

    [Theory]
    [InlineData("-g", "Because controller.quorum.voters is not set on this controller")]
    [InlineData("-s -r 3.2", "Unknown metadata.version '3.2'. Supported metadata.version are: 3.3-IV3, 3.4-IV0")]
    [InlineData("-s -f no.such=1", "Unsupported feature: no.such. Supported features are: eligible.leader.replicas.version, group.version, kraft.version")]
    [InlineData("-s -f group.version=9", "No feature:group.version with feature level 9")]
    [InlineData("-s -f kraft.version=0", "Cannot set kraft.version to 0 if")]
    [InlineData("-s -r 3.9 -f eligible.leader.replicas.version=1", "eligible.leader.replicas.version could not be set to 1 because it depends on metadata.version level 23")]
    [InlineData("-s -S SCRAM-SHA-256=[name=admin]", "You must supply one of 'password' or 'saltedpassword' to add-scram")]
    [InlineData("-s -S SCRAM-SHA-1=[name=a,password=b]", "The add-scram mechanism SCRAM-SHA-1 is not supported.")]
    [InlineData("-s -S SCRAM-SHA-256=[name=a,password=b,iterations=1]", "The 'iterations' value must be >= 4096")]
    [InlineData("-s -r 3.4 -S SCRAM-SHA-256=[name=a,password=b]", "SCRAM is only supported in metadata.version 3.5-IV2 or later.")]
    [InlineData("-I 1@127.0.0.1:1", "No colon following port could be found.")]
    [InlineData("-I 1@[::1]:1:short", "Failed to parse directory ID")]
    [InlineData("-s --cluster-id=", "You must specify the cluster id.")]
    public async Task Wrong_arguments_write_nothing(string arguments, string message)
    {
        ToolResult result = await _node.FormatAsync(arguments.Split(' '));

        Assert.Equal((1, ""), (result.ExitCode, result.Out));
        Assert.StartsWith(message, result.Error);
        Assert.False(Directory.Exists(_node.First));
    }

    [Theory]
    [InlineData("version-mapping -r 3.9", "metadata.version=21 (3.9) kraft.version=1 transaction.version=0 group.version=0 eligible.leader.replicas.version=0 share.version=0 ")]
    [InlineData("version-mapping", "metadata.version=33 (4.4-IV2) kraft.version=1 transaction.version=2 group.version=1 eligible.leader.replicas.version=1 share.version=2 ")]
    [InlineData("version-mapping -r 4.0 --output json", """[ {"feature":"metadata.version","level":25}, {"feature":"kraft.version","level":1},""")]
    [InlineData(
        "feature-dependencies -f share.version=1 -f eligible.leader.replicas.version=1",
        "share.version=1 has no dependencies. eligible.leader.replicas.version=1 requires:     metadata.version=23 (4.0-IV1) ")]
    public async Task Versions_are_those_of_Kafka(string arguments, string start) =>
        Assert.StartsWith(start, (await ToolCall.RunAsync("storage", arguments.Split(' '))).Succeeded().Replace('\n', ' '));

    [Fact]
    public async Task A_random_uuid_has_22_characters() => Assert.Matches(@"^\w[\w-]{21}\n\z", (await ToolCall.RunAsync("storage", "random-uuid")).Succeeded());

    public void Dispose() => _node.Dispose();

    private static async Task<string> DumpAsync(string file) => (await ToolCall.RunAsync("dump-log", "--cluster-metadata-decoder", "--files", file)).Out;

    private static IEnumerable<string> FeaturesOf(string dump) =>
        Regex.Matches(dump, """FEATURE_LEVEL_RECORD","version":0,"data":\{"name":"(.+?)","featureLevel":(\d+)""").Select(match => $"{match.Groups[1]}={match.Groups[2]}");
}
