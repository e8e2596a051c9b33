using Compat.Testing.Cluster;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Testing.Tests;

/// <summary>An expectation whose predicate runs in another process, and does not answer.</summary>
public class PredicateBreakTests
{
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource<bool> _answer = new();

    [Fact]
    public async Task A_break_uses_up_the_time_of_other_waits_but_not_its_own()
    {
        int polls = 0;
        var breaks = new PredicateBreaks(_time);
        Task<bool> own = breaks.RunAsync(() => new Patience(Within, _time).UntilAsync(PollAsync));
        Task<bool> other = new Patience(Within, _time).UntilAsync(() => Task.FromResult(false));

        _time.Advance(PredicateBreaks.MaxBreak / 2);
        await Eventually.True(() => other.IsCompleted);
        _answer.SetResult(false);
        await Eventually.True(() => own.IsCompleted, _time, TimeSpan.FromTicks(Within.Ticks / 1000));

        Assert.False(await other);
        Assert.True(await own);

        // A wait whose time is up polls only once more.
        Task<bool> PollAsync()
        {
            polls++;
            return polls == 1 ? breaks.AwaitAnswerAsync(_answer.Task) : Task.FromResult(polls == 3);
        }
    }

    [Fact]
    public async Task The_expectation_of_an_ended_process_ends_too()
    {
        var breaks = new PredicateBreaks(_time);
        Task<bool> own = breaks.RunAsync(() => new Patience(Within, _time).UntilAsync(() => breaks.AwaitAnswerAsync(_answer.Task)));

        await Eventually.True(() => own.IsCompleted, _time, PredicateBreaks.MaxBreak);

        await Assert.ThrowsAsync<TimeoutException>(() => own);
    }
}
