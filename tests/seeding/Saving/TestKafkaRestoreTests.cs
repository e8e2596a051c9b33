using System.Net.Http.Json;
using Compat.Operations.States;
using Compat.Seeding.Saving;
using Compat.Server.Hosting;
using Compat.Testing;

namespace Compat.Seeding.Tests.Saving;

public sealed class TestKafkaRestoreTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly CancellationTokenSource _restoring = new();
    private volatile string? _cancellingText;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string Root => Path.Combine(_folder.Path, "data");

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, false)]
    [InlineData(1, true)]
    [InlineData(3, true)]
    [Trait("Needs", "Time")]
    public async Task A_file_restore_that_is_cancelled_after_the_removal_rolls_back_and_can_be_repeated(int brokers, bool isOnDisk)
    {
        string file = WriteState();
        var options = new TestKafkaOptions { Brokers = brokers, DataDirectory = isOnDisk ? Root : null, Log = CancelAtText, Time = SteadyClock.Shared };
        await using TestKafka kafka = await TestKafka.StartAsync(options, Cancellation);
        await kafka.Topic("orders").ProduceAsync("a", "1");

        _cancellingText = "loaded 1 topic";
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => kafka.RestoreAsync(file, _restoring.Token));

        Assert.Equal("a", Assert.Single(await kafka.Topic("orders").ShouldHaveAsync(1)).Key);
        await kafka.RestoreAsync(file, Cancellation);
        Assert.Equal(7, await kafka.Topic("orders").ProduceAsync("b", "2"));
    }

    [Fact]
    public async Task A_snapshot_restore_that_is_cancelled_during_the_start_rolls_back_and_can_be_repeated()
    {
        var clock = new ObservedClock();
        await using TestKafka kafka = await TestKafka.StartAsync(new() { Brokers = 3, Time = clock }, Cancellation);
        KafkaMoment empty = await kafka.SnapshotAsync();
        await kafka.Topic("orders").ProduceAsync("a", "1");

        // The brokers start hidden only if they have an id to reserve.
        using var http = new HttpClient { BaseAddress = new Uri(kafka.SchemaRegistryUrl) };
        (await http.PostAsJsonAsync("/subjects/a/versions", new { schema = "\"int\"" }, Cancellation)).EnsureSuccessStatusCode();

        // A starting broker creates timers, so the restore cannot finish before it is cancelled.
        clock.TimerCreated = () =>
        {
            if (kafka.Brokers.Any(broker => !broker.IsRunning))
            {
                _ = _restoring.CancelAsync();
            }
        };
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => kafka.RestoreAsync(empty, _restoring.Token));
        clock.TimerCreated = null;

        await kafka.Topic("orders").ShouldHaveAsync(1);
        await kafka.RestoreAsync(empty, Cancellation);
        Assert.Equal(0, await kafka.Topic("orders").ProduceAsync("b", "2"));
    }

    [Fact]
    public async Task A_data_directory_with_a_pending_restore_is_refused_until_the_program_has_applied_it()
    {
        var options = new TestKafkaOptions { DataDirectory = Root };
        await using var machine = new SavingMachine(Root);
        await machine.StartAsync();
        await machine.EndAsync();
        await machine.RestoreAsync(RestoreMode.Replace, WriteState());

        BrokerStartException error = await Assert.ThrowsAsync<BrokerStartException>(() => TestKafka.StartAsync(options, Cancellation));

        Assert.Contains("has a pending restore", error.Message, StringComparison.Ordinal);
        await machine.StartAsync();
        await machine.EndAsync();
        await using TestKafka kafka = await TestKafka.StartAsync(options, Cancellation);
        Assert.Equal(7, await kafka.Topic("orders").ProduceAsync("b", "2"));
    }

    public void Dispose()
    {
        _restoring.Dispose();
        _folder.Dispose();
    }

    private void CancelAtText(string line)
    {
        if (_cancellingText is { } text && line.Contains(text, StringComparison.Ordinal))
        {
            _cancellingText = null;
            _restoring.Cancel();
        }
    }

    // The group's position is committed after the topic is loaded, so a cancellation at that point is noticed.
    private string WriteState()
    {
        var state = new SavedState
        {
            Topics = { new SavedTopic("orders", 1) { Partitions = { new SavedPartition { Start = 7, End = 7 } } } },
            Groups = { new SavedGroup("billing") { Positions = { new SavedPosition("orders", 0, 7) } } },
        };
        string path = Path.Combine(_folder.Path, "state.tar");
        StateWriter.WriteFile(state, path, 0, Cancellation);
        return path;
    }

    private sealed class ObservedClock : TimeProvider
    {
        public Action? TimerCreated { get; set; }

        public override long TimestampFrequency => SteadyClock.Shared.TimestampFrequency;

        public override long GetTimestamp() => SteadyClock.Shared.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            TimerCreated?.Invoke();
            return SteadyClock.Shared.CreateTimer(callback, state, dueTime, period);
        }
    }
}
