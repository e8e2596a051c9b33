using System.Text;
using Compat.Schemas.Registry;
using Compat.Schemas.Storage;
using Compat.Wire.Records;

namespace Compat.Schemas.Tests.Storage;

public class LogStoreTests
{
    private static readonly RegistryRecord Noop = new(Encoding.UTF8.GetBytes("""{"keytype":"NOOP","magic":0}"""), null);

    private readonly Topic _topic = new();
    private readonly LogStore _store;

    public LogStoreTests() => _store = new LogStore(_topic, TimeProvider.System);

    [Fact]
    public async Task Only_a_decision_with_records_creates_the_topic()
    {
        _topic.Log = null;
        await StateAsync();
        await _store.DecideAsync(_ => [], default);
        Assert.Null(_topic.Log);

        await _store.DecideAsync(_ => [Noop, Noop], default);

        Assert.Equal(2, _topic.Log!.EndOffset);
    }

    [Fact]
    public async Task Decisions_share_a_commit_and_no_reply_leaves_before_it()
    {
        var commit = new TaskCompletionSource();
        _topic.Log!.Commit = commit.Task;

        Task[] writes = [_store.DecideAsync(_ => [Noop], default).AsTask(), _store.DecideAsync(_ => [Noop], default).AsTask()];
        Task query = StateAsync();
        Task refusal = _store.QueryAsync(_ => throw new RegistryException(404, 40401, "not found"), default).AsTask();

        Assert.Equal([1, 2, 2, 2], _topic.Log.Awaited);
        Assert.DoesNotContain([.. writes, query, refusal], task => task.IsCompleted);
        commit.SetResult();
        await Task.WhenAll([.. writes, query]);
        Assert.Equal(40401, (await Assert.ThrowsAsync<RegistryException>(() => refusal)).ErrorCode);
    }

    [Fact]
    public async Task A_failed_commit_replaces_a_refusal_that_depends_on_it()
    {
        _topic.Log!.Commit = Task.FromException(StoreErrors.TimedOut("late"));

        RegistryException error = await Assert.ThrowsAsync<RegistryException>(() => _store.QueryAsync(_ => throw new RegistryException(404, 40401, "not found"), default).AsTask());

        Assert.Equal(50002, error.ErrorCode);
    }

    [Fact]
    public async Task A_decision_is_repeated_after_the_record_of_another_writer()
    {
        int runs = 0;
        await _store.DecideAsync(
            _ =>
            {
                if (runs++ == 0)
                {
                    _topic.Log!.Add(new RegistryRecord([1], [2]));
                }

                return [Noop];
            },
            default);

        Assert.Equal((2, 2), (runs, _topic.Log!.EndOffset));
        Assert.Equal([(1, 0)], _topic.Skipped);
    }

    [Fact]
    public async Task A_writer_that_never_stops_gives_an_error_and_no_record()
    {
        RegistryException error = await Assert.ThrowsAsync<RegistryException>(() => _store.DecideAsync(
            _ =>
            {
                _topic.Log!.Add(Noop);
                return [Noop];
            },
            default).AsTask());

        Assert.Equal((50001, 0), (error.ErrorCode, _topic.Log!.Appends));
    }

    [Fact]
    public async Task The_state_is_replayed_anew_only_for_another_or_a_shorter_log()
    {
        await _store.DecideAsync(_ => [Noop], default);
        RegistryState first = await StateAsync();
        _topic.Log!.Add(Noop);
        Assert.Same(first, await StateAsync());

        _topic.Log.Batches.RemoveAt(1);
        RegistryState second = await StateAsync();
        Assert.NotSame(first, second);

        _topic.Log = new Log();
        _topic.Log.Add(Noop);
        Assert.NotSame(second, await StateAsync());
    }

    [Fact]
    public async Task A_read_error_fails_the_request_and_the_next_one_continues()
    {
        _topic.Log!.Add(Noop);
        _topic.Log.IsBroken = true;
        Assert.Equal(50001, (await Assert.ThrowsAsync<RegistryException>(StateAsync)).ErrorCode);

        _topic.Log.IsBroken = false;
        await _store.DecideAsync(_ => [Noop], default);

        Assert.Equal(2, _topic.Log.EndOffset);
    }

    private async Task<RegistryState> StateAsync()
    {
        RegistryState? seen = null;
        await _store.QueryAsync(state => seen = state, default);
        return seen!;
    }

    private sealed class Topic : ISchemaTopic
    {
        public Log? Log { get; set; } = new();

        public List<(int Count, long First)> Skipped { get; } = [];

        public ISchemaLog? FindLog() => Log;

        public Task CreateAsync(CancellationToken cancellation) => Task.FromResult(Log = new Log());

        public void ReportSkipped(int count, long firstOffset) => Skipped.Add((count, firstOffset));

        public void ReportLost(LostRecords lost) => Assert.Fail("This log loses nothing.");
    }

    /// <summary>One batch for each record.</summary>
    private sealed class Log : ISchemaLog
    {
        public List<RecordBatch> Batches { get; } = [];

        public List<long> Awaited { get; } = [];

        public Task Commit { get; set; } = Task.CompletedTask;

        public bool IsBroken { get; set; }

        public int Appends { get; private set; }

        public long EndOffset => Batches.Count;

        public void Add(RegistryRecord record)
        {
            using var builder = new RecordBatchBuilder { BaseOffset = EndOffset };
            builder.Append(0, record.Key, record.Value);
            Batches.Add(new RecordBatch(builder.Build()));
        }

        public IEnumerable<RecordBatch> Read(long offset, Action<LostRecords> onLost) => IsBroken ? throw new IOException("broken") : Batches.Skip((int)offset);

        public bool TryAppend(long offset, IReadOnlyList<RegistryRecord> records, long timestamp)
        {
            if (offset != EndOffset)
            {
                return false;
            }

            Appends++;
            records.ToList().ForEach(Add);
            return true;
        }

        public ValueTask WaitUntilCommittedAsync(long offset, CancellationToken cancellation)
        {
            Awaited.Add(offset);
            return new ValueTask(Commit);
        }
    }
}
