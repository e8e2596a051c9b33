using Compat.Load.Workloads;
using Compat.Testing;
using Confluent.Kafka;

namespace Compat.Load.Tests.Workloads;

public class LoadCommandTests : LoadTestFixture
{
    [Fact]
    public async Task A_missed_threshold_fails_the_run_and_the_other_scenarios_still_run()
    {
        await AssertRunAsync(
            ExitCode.Failed, "--scenario produce-ramp,produce-fixed --max-p99 5", async run => await StepAsync(run) with { P99Ms = run.Scenario.Ramps ? 6 : 5 });

        Assert.Contains("FAILED produce-ramp", Output);
        Assert.Contains("p99 is 6 ms, above --max-p99 5", Output);
        Assert.Contains("PASSED produce-fixed", Output);
    }

    [Fact]
    public async Task A_run_against_an_address_skips_the_kill_and_deletes_its_topics()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        List<string> topics = [];

        await AssertRunAsync(ExitCode.Passed, $"--bootstrap-server {kafka.BootstrapServers}", run =>
        {
            topics.Add(run.Workload.Target.Topic);
            Assert.Equal(LoadTarget.Partitions, kafka.PartitionsOf(topics[^1]));
            return StepAsync(run);
        });

        Assert.Equal(LoadScenario.All.Count - 1, topics.Count);
        Assert.Contains("SKIPPED broker-kill: it needs the in-process cluster", Output);
        await Eventually.True(() => topics.All(topic => kafka.PartitionsOf(topic) == 0));
    }

    [Fact]
    public async Task An_unreachable_broker_is_named()
    {
        using var ports = new HeldPorts(1);

        await AssertRunAsync(ExitCode.Unavailable, $"--bootstrap-server 127.0.0.1:{ports[0]} --timeout 1", StepAsync);

        Assert.StartsWith($"error: No broker answered at 127.0.0.1:{ports[0]}", Error);
    }

    [Fact]
    public async Task A_refused_warm_up_ends_the_run()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        kafka.Faults.On(Api.Produce).Answer(ErrorCode.TopicAuthorizationFailed);

        await AssertRunAsync(ExitCode.Unavailable, $"--bootstrap-server {kafka.BootstrapServers}", StepAsync);

        Assert.StartsWith("error: produce-fixed could not start: Broker: Topic authorization failed", Error);
    }

    [Theory]
    [InlineData("--rat 5", "Unknown option '--rat'")]
    [InlineData("--rate", "--rate needs a value")]
    [InlineData("--rate --size 10", "--rate needs a value")]
    [InlineData("--rate 0", "--rate needs an integer from 1 to 100000, but got '0'")]
    [InlineData("--duration soon", "--duration needs a time")]
    [InlineData("--duration 2500ms", "--duration needs whole seconds")]
    [InlineData("--timeout 1.5m", "--timeout needs a time from 1s to 60s")]
    [InlineData("--rate 100000 --duration 4.1m", "not 24600000")]
    [InlineData("--max-p99 NaN", "--max-p99 needs a number")]
    [InlineData("--scenario produce", "Unknown scenario 'produce'. The scenarios are produce-fixed,")]
    [InlineData("--scenario broker-kill --bootstrap-server 127.0.0.1:0", "broker-kill needs the in-process cluster")]
    [InlineData("--rate 100000 --duration 3600", "Lower --rate or --duration")]
    [InlineData("--size 900000", "In-process brokers keep at most 1024 MiB")]
    [InlineData("--setting acks", "--setting needs NAME=VALUE")]
    [InlineData("--setting group.id=app", "--setting cannot set group.id")]
    [InlineData("--setting no.such=1", "no.such")]
    [InlineData("--setting compression.type=zip", "compression")]
    [InlineData("--setting acks=1", "enable.idempotence")]
    public async Task A_bad_option_is_named(string args, string message)
    {
        await AssertRunAsync(ExitCode.BadOptions, args, StepAsync);

        Assert.Contains(message, Error);
    }
}
