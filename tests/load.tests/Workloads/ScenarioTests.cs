using Compat.Load.Workloads;
using Compat.Testing;
using Confluent.Kafka;

namespace Compat.Load.Tests.Workloads;

public class ScenarioTests : LoadTestFixture
{
    public static TheoryData<string> Scenarios => [.. LoadScenario.All.Select(scenario => scenario.Name)];

    [Theory]
    [MemberData(nameof(Scenarios))]
    public async Task Every_scenario_passes_on_in_process_brokers(string scenario)
    {
        // 6 steps warm up. Of the 26 transactions, 2 abort.
        int records = scenario == "transactions" ? 240 : 26;

        await AssertRunAsync(ExitCode.Passed, $"--scenario {scenario} --rate 10 --duration 2", StepAsync);

        Assert.Contains($"PASSED {scenario}: ok {Steps}, failed 0", Output);
        Assert.Contains($"  {records} acknowledged records", Output);
    }

    [Fact]
    public Task An_end_to_end_step_waits_for_the_consumer() =>
        AssertRunAsync(ExitCode.Passed, "--scenario end-to-end", async run =>
        {
            KafkaFault held = run.Workload.Target.Kafka!.Faults.On(Api.Fetch).Hold();
            await held.HitAsync();
            Task<StepResult> step = run.Workload.StepAsync();
            await Eventually.True(() => run.Workload.Ledger.Acknowledged == LoadTarget.Partitions + 1);
            Assert.False(step.IsCompleted);

            held.Release();
            Assert.Equal("received", (await step).Status);
            return await StepAsync(run);
        });

    /// <summary>A transactional producer loses one more transaction, in which it finds the gap in its sequence numbers.</summary>
    [Theory]
    [InlineData("produce-fixed", 0)]
    [InlineData("transactions", 100 / Steps)]
    public Task A_refused_record_is_a_failed_step_and_the_producer_recovers(string scenario, int maxFailedPercent) =>
        AssertRunAsync(ExitCode.Passed, $"--scenario {scenario} --max-failed {maxFailedPercent}", async run =>
        {
            using (run.Workload.Target.Kafka!.Faults.On(Api.Produce).Answer(ErrorCode.MsgSizeTooLarge))
            {
                Assert.False((await run.Workload.StepAsync()).IsOk);
            }

            return await StepAsync(run);
        });
}
