using Compat.Cluster.Tests.Compose;
using Compat.Cluster.Tests.Workloads;

namespace Compat.Cluster.Tests;

/// <summary>The compose files of Apache Kafka's image: with our image in the place of Apache's, the same environments are the same clusters.</summary>
[Trait("Needs", "Time")]
public class ComposeTests
{
    [Fact]
    public Task A_single_node() => RunAsync(ComposeExamples.SingleNode);

    [Fact]
    public Task Three_brokers_that_are_controllers() => RunAsync(ComposeExamples.Combined);

    [Fact]
    public Task Three_controllers_and_three_brokers() => RunAsync(ComposeExamples.Isolated);

    [Theory]
    [InlineData("single node")]
    [InlineData("combined")]
    [InlineData("isolated")]
    [InlineData("file input")]
    public async Task With_TLS_and_key_stores(string example)
    {
        using ComposeSecrets secrets = await ComposeSecrets.CreateAsync();
        await RunAsync(
            example switch
            {
                "combined" => ComposeExamples.CombinedWithTls,
                "isolated" => ComposeExamples.IsolatedWithTls,
                "file input" => ComposeExamples.FileInput,
                _ => ComposeExamples.SingleNodeWithTls,
            },
            secrets.Path,
            secrets.TlsClient);
    }

    [Theory]
    [InlineData("single node")]
    [InlineData("combined")]
    [InlineData("isolated")]
    public async Task With_a_login_and_a_JAAS_file(string example)
    {
        using ComposeSecrets secrets = ComposeSecrets.WithLogins();
        await RunAsync(
            example switch { "combined" => ComposeExamples.CombinedWithSasl, "isolated" => ComposeExamples.IsolatedWithSasl, _ => ComposeExamples.SingleNodeWithSasl },
            secrets.Path,
            ComposeSecrets.SaslClient);
    }

    private static async Task RunAsync(IReadOnlyList<ComposeService> services, string secrets = "", IReadOnlyDictionary<string, string>? security = null)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "elsewhere the loopback interface has one address");
        await using ComposeProcesses processes = await ComposeProcesses.UpAsync(services, secrets);
        int[] brokers = [.. services.Where(service => service.IsBroker).Select(service => int.Parse(service.Environment["KAFKA_NODE_ID"]))];
        await RoundTrip.AssertAsync(processes.Bootstrap, "t", partitions: 3, brokers, security);

        // The examples with TLS set what is a setting of clients.
        Assert.All(processes.UnknownSettings, line => Assert.Contains("security.protocol", line, StringComparison.Ordinal));
    }
}
