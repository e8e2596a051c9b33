using Compat.Checking.Histories;
using Compat.Checking.Running;
using Compat.Checking.Verdicts;
using static Compat.Checking.Tests.Planted;

namespace Compat.Checking.Tests.Verdicts;

public sealed class WaitingTests
{
    private static readonly History Loss = Outputs(0, 1, 2);

    [Theory]
    [InlineData(20, 20, 40, 60, 80)]
    [InlineData(60, 80, 20, 40, 60)]
    public void Time_in_a_queue_is_no_delay_unless_later_inputs_overtake(int delay, params int[] seconds)
    {
        History history = Complete with
        {
            Sightings = [.. Complete.Sightings.Select(seen => seen with { At = TimeSpan.FromSeconds(seconds[seen.Input]) })],
        };
        Assert.Equal(delay, new Baseline(history, Options).OutputDelay.TotalSeconds);
    }

    [Theory]
    [InlineData(true, "kill-after-commit", true)]
    [InlineData(true, "output-refused", true)]
    [InlineData(true, "outage", false)]
    [InlineData(false, "kill-after-commit", false)]
    public void Confirmed_loss_shortens_only_the_waits_for_the_same_problem(bool isEnabled, string scenario, bool isCovered)
    {
        var confirmations = new Confirmations(isEnabled);
        Finding later = Assert.Single(Loss.Judged(scenario));
        Assert.False(confirmations.Covers(later));
        confirmations.Add(Loss.Judged("kill-before-output"));
        Assert.Equal(isCovered, confirmations.Covers(later));
    }

    [Fact]
    public void Stall_is_awaited_every_time_and_a_skipped_record_never()
    {
        var confirmations = new Confirmations(isEnabled: true);
        List<Finding> stall = Loss.Uncommitted(3).Judged();
        confirmations.Add(stall);
        Assert.False(confirmations.Covers(Assert.Single(stall)));
        Assert.True(confirmations.Covers(Assert.Single(Loss.Change(3, input => input with { IsSkipped = true }).Judged())));
    }
}
