using Compat.Coordination.Runtime;
using Compat.Platform.Background;
using Compat.Wire;

namespace Compat.Coordination.Tests.Runtime;

/// <summary>After an unexpected failure, a shard is reloaded or its node stops.</summary>
public sealed class ShardFailureTests
{
    private readonly InvalidOperationException _planted = new("planted by the test");
    private readonly Supervisor _supervisor = new();

    [Fact]
    public async Task State_whose_append_throws_is_not_served()
    {
        using var fixture = RuntimeFixture.Elected();
        fixture.Log.Failure = _planted;

        Assert.Equal(ErrorCode.NotCoordinator, (await fixture.Add(10)).Error);

        await fixture.UntilValue(0);
    }

    [Fact]
    public async Task Records_that_get_other_offsets_than_expected_are_not_acknowledged()
    {
        using var fixture = RuntimeFixture.Elected();
        await fixture.Add(1);
        var interleaved = new Decision<CounterShard, int, CounterShard.Answer>(
            "interleaved",
            (shard, amount, turn) =>
            {
                fixture.Log.Add([.. fixture.Log.Batches[0]]);
                turn.Append(new CounterRecord(amount, padding: 0));
                return new CounterShard.Answer(shard.Value, ErrorCode.None);
            },
            (_, error) => new CounterShard.Answer(-1, error));

        Assert.Equal(ErrorCode.NotCoordinator, (await fixture.Runtime.RunAsync(0, interleaved, 10)).Error);

        await fixture.UntilValue(12);
    }

    [Fact]
    public async Task An_exception_in_a_queued_turn_stops_the_node()
    {
        using var fixture = new RuntimeFixture(_supervisor);

        // The shard is busy while it resumes, so the second election is queued.
        fixture.Resume = () => fixture.Runtime.StartServing(0, new MemoryLog { LeadershipFailure = _planted });
        fixture.Runtime.StartServing(0, fixture.Log);

        await Eventually.True(() => _supervisor.Fatal == _planted);
    }

    [Fact]
    public async Task An_exception_at_the_end_of_a_load_stops_the_node()
    {
        using var fixture = new RuntimeFixture(_supervisor);
        var log = new MemoryLog { LeadershipFailure = _planted };
        await AddRecordAsync(log);
        log.Readable.Reset();
        fixture.Runtime.StartServing(0, log);

        log.Readable.Set();

        await Eventually.True(() => _supervisor.Fatal == _planted);
    }

    [Fact]
    public async Task A_turn_that_has_thrown_does_not_run_again_with_the_next_one()
    {
        using var fixture = new RuntimeFixture();
        Assert.Throws<InvalidOperationException>(() => fixture.Runtime.StartServing(0, new MemoryLog { LeadershipFailure = _planted }));

        fixture.Runtime.StartServing(0, fixture.Log);

        Assert.Equal(1, (await fixture.Add(1)).Value);
    }

    private static async Task AddRecordAsync(MemoryLog log)
    {
        using var writer = RuntimeFixture.Elected();
        await writer.Add(1);
        log.Add(writer.Log.Batches[0]);
    }

    private sealed class Supervisor : ISupervisor
    {
        public Exception? Fatal { get; private set; }

        public void Report(string name, OnFailure onFailure, Exception exception) => Fatal = onFailure == OnFailure.StopNode ? exception : null;
    }
}
