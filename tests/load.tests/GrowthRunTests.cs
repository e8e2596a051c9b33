using Compat.Load.CommandLine;
using Compat.Load.Growth;
using Compat.Testing;
using Compat.Wire.Messages;

namespace Compat.Load.Tests;

[Trait("Needs", "Time")]
public class GrowthRunTests
{
    private const string Small = "--partitions 2 --groups 2 --acls 2 --factor 3 --rounds 1 --seconds 0 --warmup 0 --settle 0";

    [Fact]
    public async Task A_run_prints_every_row_and_removes_only_its_own_resources()
    {
        await using var kafka = await TestKafka.StartAsync(new TestKafkaOptions
        {
            Settings = new Dictionary<string, string>
            {
                ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                ["allow.everyone.if.no.acl.found"] = "true",
            },
        }, TestContext.Current.CancellationToken);
        using var others = new GrowthResources(kafka.BootstrapServers, 1, TestContext.Current.CancellationToken);
        await others.AddGroupsAsync(1);
        await others.AddAclsAsync(1);
        using var output = new StringWriter();

        var run = new GrowthRun(Options.Parse(["--bootstrap", kafka.BootstrapServers, .. Small.Split(' ')])) { Output = output };

        Assert.Equal(0, await run.RunAsync());
        Assert.Equal(15, output.ToString().Split('\n').Count(line => line.StartsWith("| 2 → 6 ", StringComparison.Ordinal)));
        var topics = (await others.Client.SendAsync(new MetadataRequest { Topics = null })).Topics;
        var groups = (await others.Client.SendAsync(new ListGroupsRequest())).Groups;
        var acls = await others.Client.SendAsync(new DescribeAclsRequest
        {
            ResourceTypeFilter = 1,
            ResourceNameFilter = null,
            PatternTypeFilter = 1,
            PrincipalFilter = null,
            HostFilter = null,
            Operation = 1,
            PermissionType = 1,
        });
        Assert.StartsWith(others.Prefix, Assert.Single(topics, topic => !topic.IsInternal).Name, StringComparison.Ordinal);
        Assert.StartsWith(others.Prefix, Assert.Single(groups).GroupId, StringComparison.Ordinal);
        Assert.StartsWith(others.Prefix, Assert.Single(acls.Resources).ResourceName, StringComparison.Ordinal);
    }
}
