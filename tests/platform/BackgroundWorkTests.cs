using System.Collections.Concurrent;
using Compat.Platform.Background;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Platform.Tests;

public sealed class BackgroundWorkTests : ISupervisor
{
    private readonly FakeTimeProvider _clock = new();
    private readonly ConcurrentQueue<(string, OnFailure)> _reports = [];

    private SupervisedTime Time => new(_clock, this);

    void ISupervisor.Report(string name, OnFailure onFailure, Exception exception) => _reports.Enqueue((name, onFailure));

    [Fact]
    public async Task A_cancellation_that_no_stop_explains_is_reported_and_retried_after_a_backoff()
    {
        int attempts = 0;
        Task running = Time.RunWorkAsync("work", OnFailure.Retry, () => ++attempts == 1 ? throw new OperationCanceledException() : Task.CompletedTask, CancellationToken.None);
        Assert.Equal(1, attempts);

        _clock.Advance(TimeSpan.FromSeconds(1));
        await running;

        Assert.Equal(2, attempts);
        Assert.Equal([("work", OnFailure.Retry)], _reports);
    }

    [Fact]
    public async Task A_stop_ends_work_and_retries_without_a_report()
    {
        using CancellationTokenSource stopping = new();
        Task failing = Time.RunWorkAsync("failing", OnFailure.Retry, () => throw new InvalidOperationException(), stopping.Token);
        Task waiting = Time.RunWorkAsync("waiting", OnFailure.StopNode, () => Task.Delay(Timeout.InfiniteTimeSpan, _clock, stopping.Token), stopping.Token);

        await stopping.CancelAsync();
        await Task.WhenAll(failing, waiting);

        Assert.Equal([("failing", OnFailure.Retry)], _reports);
    }

    [Theory]
    [InlineData(OnFailure.StopNode)]
    [InlineData(OnFailure.Continue)]
    public void Other_work_is_reported_and_not_retried(OnFailure onFailure)
    {
        Task running = Time.RunWorkAsync("work", onFailure, () => throw new InvalidOperationException(), CancellationToken.None);

        Assert.True(running.IsCompletedSuccessfully);
        Assert.Equal([("work", onFailure)], _reports);
    }
}
