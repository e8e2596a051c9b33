using Compat.Log.Flushing;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Platform.Processes;

namespace Compat.Log.Tests;

public class FlushThreadsTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Fact]
    public void A_device_that_hangs_holds_up_no_other_directory()
    {
        using FlushThreads threads = new();
        using ManualResetEventSlim release = new();
        using CountdownEvent hanging = new(FlushThreads.ThreadsPerDirectory);
        using CountdownEvent ended = new(FlushThreads.ThreadsPerDirectory + 1);
        using ManualResetEventSlim other = new();
        for (int index = 0; index < FlushThreads.ThreadsPerDirectory + 1; index++)
        {
            threads.Schedule("/slow", () =>
            {
                if (!hanging.IsSet)
                {
                    hanging.Signal();
                }

                release.Wait();
                ended.Signal();
            });
        }

        Assert.True(hanging.Wait(Patience));
        threads.Schedule("/fast", other.Set);
        Assert.True(other.Wait(Patience));
        release.Set();
        Assert.True(ended.Wait(Patience));
    }

    [Fact]
    public async Task A_backlog_starts_no_more_threads_than_the_limit()
    {
        using FlushThreads threads = new();
        using ManualResetEventSlim release = new();
        TaskCompletionSource<Thread>[] flushes = [.. Enumerable.Range(0, 32).Select(_ => new TaskCompletionSource<Thread>(TaskCreationOptions.RunContinuationsAsynchronously))];
        foreach (TaskCompletionSource<Thread> flush in flushes)
        {
            threads.ScheduleInBackground("/a", () =>
            {
                release.Wait();
                flush.SetResult(Thread.CurrentThread);
            });
        }

        release.Set();

        Thread[] used = await Task.WhenAll(flushes.Select(flush => flush.Task)).WaitAsync(Patience);
        Assert.InRange(used.Distinct().Count(), 1, FlushThreads.BackgroundThreadsPerDirectory);
    }

    [Fact]
    public void Everything_scheduled_is_carried_out_once()
    {
        using FlushThreads threads = new();
        using CountdownEvent done = new(10_000);
        Parallel.For(0, 10_000, index => threads.Schedule(index % 2 == 0 ? "/a" : "/b", () => done.Signal()));

        Assert.True(done.Wait(Patience));
    }

    [Fact]
    public void Threads_grow_for_a_group_and_end_when_idle()
    {
        using FlushThreads threads = new() { IdleTime = TimeSpan.Zero };
        using Barrier together = new(FlushThreads.ThreadsPerDirectory);
        var used = new Thread[FlushThreads.ThreadsPerDirectory];

        threads.RunTogether("/a", [.. Enumerable.Range(0, used.Length).Select<int, Action>(index => () =>
        {
            used[index] = Thread.CurrentThread;
            Assert.True(together.SignalAndWait(Patience));
        })]);

        Assert.All(used.Except([Thread.CurrentThread]), thread => Assert.True(thread.Join(Patience)));
    }

    [Fact]
    public void A_group_finishes_without_threads_and_a_full_disk_hides_no_failure()
    {
        FlushThreads threads = new();
        threads.Dispose();

        Assert.Throws<IOException>(() => threads.RunTogether("/a", [Full, () => throw new IOException("EIO"), Full]));

        static void Full() => throw new StorageFullException("full");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_wide_write_takes_turns_with_another_flush(bool hasOneTopic)
    {
        const int Wide = 1_000;
        var bursts = new BurstWork();
        using var threads = new FlushThreads { MaxOpenFiles = 0, DeferredWork = bursts };
        using var mayRun = new SemaphoreSlim(0);
        int started = 0;
        int startedBeforeOther = -1;

        bursts.Begin();
        for (int partition = 0; partition < Wide; partition++)
        {
            threads.Schedule("/a", hasOneTopic ? "wide" : $"wide-{partition}", () =>
            {
                Interlocked.Increment(ref started);
                mayRun.Wait(Patience);
            });
        }

        // A follower can fetch the records of both topics together.
        if (!hasOneTopic)
        {
            bursts.End(bytes: 0);
        }

        threads.Schedule("/a", "other", () => Volatile.Write(ref startedBeforeOther, Volatile.Read(ref started)));
        bursts.End(bytes: 0);
        mayRun.Release(2);

        Eventually.Holds(() => Volatile.Read(ref startedBeforeOther) >= 0);
        Assert.InRange(startedBeforeOther, 1, FlushThreads.BackgroundThreadsPerDirectory + 2);
        mayRun.Release(Wide);
        Eventually.Holds(() => Volatile.Read(ref started) == Wide && mayRun.CurrentCount == 2);
    }

    [Fact]
    public void Batches_that_arrive_during_a_device_flush_share_the_next_one()
    {
        FaultyStorage storage = new(new MemoryStorage(TimeProvider.System));
        storage.CreateDirectory("/a");
        SharedFlush device = new();
        FlushBatch[] batches = [new(storage, "/a"), new(storage, "/a"), new(storage, "/a")];
        Array.ForEach(batches, batch => batch.AddDirectory("/a"));
        Thread[] late = [.. batches.Skip(1).Select(batch => new Thread(() => device.Await(device.Next, batch.Complete)))];
        storage.Before = (_, _) =>
        {
            storage.Before = (_, _) => { };
            Array.ForEach(late, thread => thread.Start());
            Eventually.Holds(() => late.All(thread => thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin)));
        };

        device.Await(device.Next, batches[0].Complete);

        Assert.All(late, thread => Assert.True(thread.Join(Patience)));
        Assert.Equal(2, storage.FullFlushes);
    }
}
