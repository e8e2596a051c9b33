using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Compat.Load.Bare;
using Compat.Load.CommandLine;
using Compat.Load.Model;
using Compat.Load.Report;
using Compat.Load.Scenarios;
using Spectre.Console;

namespace Compat.Load.Tests;

public class BareServerTests
{
    [Fact]
    public async Task The_bare_loop_serves_producers_and_a_waiting_consumer_and_leaves_no_file()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the packaged librdkafka is looked up for Linux only");
        var directory = Directory.CreateTempSubdirectory("compat-bare-");
        using (var server = new BareServer(directory.FullName, partitions: 2, flushes: true))
        {
            foreach (var scenario in (Scenario[])[new ProduceScenario(), new EndToEndScenario(), new ConsumeScenario(), new FetchScenario()])
            {
                var result = await RunAsync(scenario, server.Port);
                Assert.True(result.Scenario.Figures["bare write MB/s before"] > 0);
            }
        }

        Assert.Empty(directory.GetFiles());
        directory.Delete();
    }

    [Fact]
    public async Task The_bare_loop_speaks_TLS_and_keeps_nothing_if_asked_to()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the packaged librdkafka is looked up for Linux only");
        var directory = Directory.CreateTempSubdirectory("compat-bare-");
        using var key = RSA.Create(2048);
        using var certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        using (var server = new BareServer(directory.FullName, partitions: 1, certificate: certificate, discards: true))
        {
            await RunAsync(
                new ProduceScenario(), server.Port, "--topic", "t", "--setting", "security.protocol=ssl", "--setting", "enable.ssl.certificate.verification=false");
            Assert.Null(server.Find("t", 0));
        }

        Assert.Empty(directory.GetFiles());
        directory.Delete();
    }

    [Fact]
    public async Task The_bare_loop_writes_the_same_records_to_each_replica()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the packaged librdkafka is looked up for Linux only");
        var directory = Directory.CreateTempSubdirectory("compat-bare-");
        using (var server = new BareServer(directory.FullName, partitions: 1, replicas: 3))
        {
            await RunAsync(new ProduceScenario(), server.Port, "--topic", "t", "--acks", "all");

            var written = server.Find("t", 0)!.Slice(0, int.MaxValue).Memory.ToArray();
            Assert.NotEmpty(written);
            Assert.Equal([written, written], server.Followers.Select(follower => follower.Find("t", 0)!.Slice(0, int.MaxValue).Memory.ToArray()));
        }

        directory.Delete(recursive: true);
    }

    [Fact]
    public async Task What_is_sent_to_the_echo_comes_back()
    {
        using var server = new EchoServer();
        await RunAsync(new EchoScenario(), server.Port);
    }

    private static async Task<ScenarioResult> RunAsync(Scenario scenario, int port, params string[] options)
    {
        var result = await ScenarioRunner.RunAsync(
            scenario,
            $"127.0.0.1:{port}",
            Options.Parse(["--size", "100", "--rate", "500", "--records", "1000", "--warm-memory", "1", .. options]),
            LoadSimulation.Inject(1, 500, TimeSpan.FromSeconds(0.2), TimeSpan.FromSeconds(0.5)),
            new LiveLine("bare", AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(TextWriter.Null) })));

        Assert.All(result.Scenario.Steps, step => Assert.True(step.Count > 0, $"{scenario.Name}: {step.Name}"));
        Assert.All(result.Scenario.Steps, step => Assert.Equal(0, step.Failures));
        return result;
    }
}
