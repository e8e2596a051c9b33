using Compat.Testing;

namespace Compat.Tools.Tests;

public sealed class ClusterToolsTests(SharedKafka shared)
{
    [Fact]
    public async Task The_cluster_prints_its_id_endpoints_and_versions()
    {
        Assert.Equal($"Cluster ID: {shared.Kafka.ClusterId}\n", (await Cluster("cluster-id")).Succeeded());
        Assert.Matches(
            @"^ID         HOST +PORT       RACK       STATE      ENDPOINT_TYPE  \n1          \S+ \d+ +null       unfenced   broker         \n$",
            (await Cluster("list-endpoints", "--include-fenced-brokers")).Succeeded());
        Assert.Equal((await shared.RunAsync("broker-api-versions")).Succeeded(), (await Cluster("api-versions")).Succeeded());
        Assert.Equal(
            new ToolResult(1, "", "org.apache.kafka.common.errors.BrokerIdNotRegisteredException: Broker ID 9 is not currently registered\n"), await Cluster("unregister", "--id", "9"));

        Task<ToolResult> Cluster(params string[] arguments) => ToolCall.RunAsync("cluster", [.. arguments, "-b", shared.Address]);
    }

    [Fact]
    public async Task A_feature_is_disabled_and_upgraded()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();

        Assert.Equal("streams.version can be disabled.\n", (await Features("disable --feature streams.version --dry-run")).Succeeded());
        Assert.Matches("Feature: streams.version {27}SupportedMinVersion: 0 {16}SupportedMaxVersion: 1 {16}FinalizedVersionLevel: 1 {16}Epoch: ", (await Features("describe")).Succeeded());
        Assert.Equal("streams.version was downgraded to 0.\n", (await Features("downgrade --feature streams.version=0")).Succeeded());
        Assert.Matches("streams.version .*FinalizedVersionLevel: 0 ", (await Features("describe --node-id 1")).Succeeded());
        Assert.Equal("group.version was upgraded to 1.\nstreams.version was upgraded to 1.\n", (await Features("upgrade --feature streams.version=1 --feature group.version=1")).Succeeded());
        ToolResult refused = await Features("upgrade --release-version 3.9 --dry-run");
        Assert.Equal((1, "2 out of 2 operation(s) failed.\n"), (refused.ExitCode, refused.Error));
        Assert.StartsWith("Can not upgrade kraft.version to 1. The update failed", refused.Out);

        Task<ToolResult> Features(string arguments) => ToolCall.RunAsync("features", ["--bootstrap-server", kafka.BootstrapServers, .. arguments.Split(' ')]);
    }

    [Fact]
    public async Task Feature_dependencies_need_no_cluster() => Assert.Equal(
        "eligible.leader.replicas.version=1 requires:\n    metadata.version=23 (4.0-IV1)\n",
        (await ToolCall.RunAsync("features", "feature-dependencies", "--feature", "eligible.leader.replicas.version=1")).Succeeded());

    [Fact]
    public async Task The_quorum_is_described()
    {
        Assert.Matches(
            $@"^ClusterId: {{14}}{shared.Kafka.ClusterId}\nLeaderId: {{15}}1\nLeaderEpoch: +\d+\nHighWatermark: +\d+\nMaxFollowerLag: +0\nMaxFollowerLagTimeMs:   0\n"
                + @"CurrentVoters: +\[{""id"": 1.*}]\nCurrentObservers: +\[]\n$",
            (await shared.RunAsync("metadata-quorum", "describe", "--status")).Succeeded());
        Assert.Matches(
            @"^NodeId\tDirectoryId +\tLogEndOffset\tLag\tLastFetchTimestamp\tLastCaughtUpTimestamp\tStatus\t\n1 +\t\S{22}\t\d+ +\t0  \t\d+ ms ago +\t\d+ ms ago +\tLeader\t\n$",
            (await shared.RunAsync("metadata-quorum", "describe", "--replication", "--human-readable")).Succeeded());
    }

    [Fact]
    public async Task A_new_voter_is_read_from_its_files()
    {
        using var call = new ToolCall();
        call.Files["ctl/meta.properties"] = "directory.id=v4ItIyqOSMeV0bp0pP7W7Q";
        call.Files["file"] = "process.roles=broker,controller\nnode.id=3\nlog.dirs=ctl,other\nlisteners=A://:1,CTL://:2\nadvertised.listeners=CTL://[::1]:3\ncontroller.listener.names=ctl,A";

        Assert.Equal(
            "DRY RUN of adding controller 3 with directory id v4ItIyqOSMeV0bp0pP7W7Q and endpoints: CTL://[::1]:3, A://localhost:1\n",
            (await call.StartAsync("metadata-quorum", "--bootstrap-server", shared.Address, "--command-config", "file", "add-controller", "--dry-run")).Succeeded());
    }

    [Theory]
    [InlineData("features", "upgrade", "You must specify at least one feature to upgrade")]
    [InlineData("features", "upgrade --feature a=1 --feature a=2", "Feature a was specified more than once.")]
    [InlineData("features", "upgrade --feature a=1 --release-version 4.4", "Can not specify `release-version` with other feature flags.")]
    [InlineData("features", "describe --verbose", "Command line error: unrecognized arguments: '--verbose'. Type --help for help.")]
    [InlineData("metadata-quorum", "describe", "One of --status or --replication must be specified with describe sub-command")]
    [InlineData("metadata-quorum", "remove-controller -i 2 -d nonsense", "Failed to parse --controller-directory-id: Input string `nonsense` decoded as 6 bytes")]
    [InlineData("metadata-quorum", "add-controller", "You must supply the configuration file of the controller you are adding when using add-controller.")]
    public async Task Wrong_use_has_kafkas_message(string tool, string arguments, string message)
    {
        ToolResult result = await shared.RunAsync(tool, arguments.Split(' '));

        Assert.Equal((1, ""), (result.ExitCode, result.Out));
        Assert.StartsWith(message, result.Error);
    }
}
