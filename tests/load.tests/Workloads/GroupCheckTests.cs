using Compat.Load.Workloads;
using Compat.Testing;

namespace Compat.Load.Tests.Workloads;

public class GroupCheckTests : LoadTestFixture
{
    [Fact]
    public async Task A_group_that_falls_behind_fails_although_it_catches_up()
    {
        await AssertRunAsync(ExitCode.Failed, "--scenario consumer-group --max-lag 10", async run =>
        {
            using KafkaFault held = run.Workload.Target.Kafka!.Faults.On(Api.Fetch).Hold();
            await held.HitAsync(times: 3);
            return await StepAsync(run);
        });

        Assert.Contains("above --max-lag 10", Output);
        Assert.DoesNotContain("the group committed", Output);
    }

    [Fact]
    public async Task A_group_that_commits_nothing_fails()
    {
        await AssertRunAsync(ExitCode.Failed, "--scenario consumer-group --setting enable.auto.commit=false --max-catch-up 0", StepAsync);

        Assert.Contains("the group committed 0 of 26 records", Output);
    }
}
