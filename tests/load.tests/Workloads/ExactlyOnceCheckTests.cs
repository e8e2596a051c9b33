using Compat.Load.Workloads;
using Compat.Testing;
using Confluent.Kafka;

namespace Compat.Load.Tests.Workloads;

public class ExactlyOnceCheckTests : LoadTestFixture
{
    [Fact]
    public Task The_kill_hits_the_leader_and_later_records_are_acknowledged() =>
        AssertRunAsync(ExitCode.Passed, "--scenario broker-kill --rate 10 --duration 2", async run =>
        {
            TestKafka kafka = run.Workload.Target.Kafka!;
            KafkaBroker leader = kafka.LeaderOf(run.Workload.Target.Topic);
            await StepAsync(run);
            await Eventually.True(() => !leader.IsRunning);
            Assert.Equal(2, kafka.Brokers.Count(broker => broker.IsRunning));
            return await StepAsync(run);
        });

    [Fact]
    public async Task A_run_without_the_kill_fails()
    {
        await AssertRunAsync(ExitCode.Failed, "--scenario broker-kill --rate 1000", StepAsync);

        Assert.Contains("the run ended before a broker was killed", Output);
    }

    [Fact]
    public async Task A_lost_record_fails_the_exactly_once_check()
    {
        await AssertRunAsync(ExitCode.Failed, "--scenario produce-fixed", async run =>
        {
            ScenarioSummary summary = await StepAsync(run);
            LoadTarget target = run.Workload.Target;
            using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = target.Kafka!.BootstrapServers }).Build();
            await admin.DeleteRecordsAsync([new TopicPartitionOffset(target.Topic, 2, 1)]);
            return summary;
        });

        Assert.Contains("lost records: 1 (ids 2)", Output);
    }

    [Theory]
    [InlineData("false", ExitCode.Failed, "duplicated records: 1 (ids 6)")]
    [InlineData("true", ExitCode.Passed, "arrived exactly once")]
    public async Task A_repeated_send_fails_the_exactly_once_check_without_idempotence(string idempotence, ExitCode expected, string message)
    {
        await AssertRunAsync(expected, $"--scenario produce-fixed --setting enable.idempotence={idempotence}", async run =>
        {
            run.Workload.Target.Kafka!.Faults.On(Api.Produce).Once().LoseAnswer();
            Assert.True((await run.Workload.StepAsync()).IsOk);
            return await StepAsync(run);
        });

        Assert.Contains(message, Output);
    }
}
