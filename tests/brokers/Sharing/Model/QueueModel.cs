using Compat.Coordination.Shares.Delivery;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Brokers.Tests.Sharing.Model;

/// <summary>
/// Runs random steps of workers and an administrator, and tracks which records are due. A record is due from its write, or from a reset
/// to or before it, until it is accepted. Workers must get all due records and no others. The seed determines the steps, but not their timing.
/// </summary>
internal sealed class QueueModel(QueueCluster cluster, int seed) : IDisposable
{
    private const int Rounds = 5;
    private const int WorkersPerBroker = 2;
    private const int AllRecords = 500;
    private const int WaitMs = 10;

    // Few enough that no record reaches the delivery limit between two drains.
    private const int StepsPerRound = 7;

    private static readonly int[] Partitions = [.. Enumerable.Range(0, QueueCluster.Partitions)];

    private readonly Random _random = new(seed);
    private readonly string _queue = $"queue-{seed}";
    private readonly long[] _ends = new long[QueueCluster.Partitions];
    private readonly HashSet<Job> _due = [];
    private readonly HashSet<string> _members = [];
    private readonly Dictionary<Slot, QueueWorker> _workers = [];
    private readonly List<string> _story = [];
    private Uuid _topicId;
    private int _connections;

    private string Story => string.Join('\n', _story);

    public async Task RunAsync()
    {
        _topicId = await cluster.CreateAsync(_queue);
        foreach (int partition in Partitions)
        {
            await ProduceAsync(partition);
        }

        await DrainAsync();
        Func<int, Task>[] steps = [ProduceAsync, ProduceAsync, WorkAsync, WorkAsync, WorkAsync, CrashAsync, MoveLeaderAsync];
        for (int round = 0; round < Rounds; round++)
        {
            for (int step = 0; step < StepsPerRound; step++)
            {
                await Pick(steps)(Pick(Partitions));
            }

            await RestartGroupAsync();
            await DrainAsync();
        }
    }

    public void Dispose()
    {
        foreach (QueueWorker worker in _workers.Values)
        {
            worker.Dispose();
        }
    }

    private async Task ProduceAsync(int partition)
    {
        long first = _ends[partition];
        _ends[partition] = await cluster.ProduceAsync(_queue, partition, _random.Next(1, 4));
        _story.Add($"partition {partition} ends at {_ends[partition]}");
        MakeDue(partition, first);
    }

    private async Task WorkAsync(int partition)
    {
        Slot slot = SlotAtLeaderOf(partition);
        await JoinAsync(slot);
        await TakeSomeAsync(slot);
    }

    /// <summary>The worker acknowledges only its last record, so it keeps locks, and the start offset may not move.</summary>
    private async Task TakeSomeAsync(Slot slot)
    {
        AcknowledgeType type = Pick([AcknowledgeType.Accept, AcknowledgeType.Accept, AcknowledgeType.Release]);
        List<Job> jobs = await FetchAsync(slot, _random.Next(1, 4), WaitMs);
        RequireDue(jobs, _due);
        await AcknowledgeAsync(_workers[slot], jobs.TakeLast(1), type);
    }

    private Task CrashAsync(int partition)
    {
        if (_workers.Remove(SlotAtLeaderOf(partition), out QueueWorker? worker))
        {
            _story.Add($"{worker.MemberId} disconnects");
            worker.Dispose();
        }

        return Task.CompletedTask;
    }

    private Task MoveLeaderAsync(int partition)
    {
        (string topic, int index) = Pick([(_queue, partition), (_queue, partition), (TopicName.ConsumerOffsets, 0), (TopicName.ShareGroupState, 0)]);
        int leader = Pick(QueueCluster.Brokers);
        _story.Add($"broker {leader} leads {topic}-{index}");
        return cluster.MoveLeaderAsync(topic, index, leader);
    }

    /// <summary>The members leave but stay connected, and the administrator resets or deletes the group while one of them fetches.</summary>
    private async Task RestartGroupAsync()
    {
        foreach (string member in _members)
        {
            await cluster.LeaveAsync(_queue, member);
        }

        _members.Clear();
        Slot former = SlotAtLeaderOf(Pick(Partitions));
        QueueWorker worker = await ConnectAsync(former);
        HashSet<Job> dueBefore = [.. _due];
        Task<List<Job>> waiting = worker.FetchAsync(PartitionsOf(former), AllRecords, 5 * WaitMs);
        Func<Task>[] changes = [ResetAsync, ResetAsync, DeleteOffsetsAsync, DeleteGroupAsync];
        await Pick(changes)();
        List<Job> jobs = await waiting;
        RequireDue(jobs, [.. dueBefore, .. _due]);
        await AcknowledgeAsync(worker, jobs, AcknowledgeType.Release);

        // These resets have the same group epoch, because no member joins between them.
        if (_random.Next(2) == 0)
        {
            await ResetAsync();
            await TakeSomeAsync(former);
            await ResetAsync();
        }
    }

    private Task ResetAsync()
    {
        int omitted = _random.Next(2 * Partitions.Length);
        Dictionary<int, long> starts = Partitions.Where(partition => partition != omitted)
            .ToDictionary(partition => partition, partition => Pick([0, _random.NextInt64(_ends[partition]), _ends[partition]]));
        _story.Add($"reset to {string.Join(' ', starts)}");
        foreach ((int partition, long start) in starts)
        {
            Restart(partition, start);
        }

        return cluster.ResetAsync(_queue, starts);
    }

    private Task DeleteOffsetsAsync()
    {
        _story.Add("the offsets are deleted");
        Array.ForEach(Partitions, partition => Restart(partition, 0));
        return cluster.DeleteOffsetsAsync(_queue);
    }

    private Task DeleteGroupAsync()
    {
        _story.Add("the group is deleted");
        Array.ForEach(Partitions, partition => Restart(partition, 0));
        return cluster.DeleteGroupAsync(_queue);
    }

    /// <summary>Workers accept all due records. Further fetches must be empty, and let the sessions' partitions become idle.</summary>
    private async Task DrainAsync()
    {
        Slot[] slots = [.. QueueCluster.Brokers.Select(broker => new Slot(broker, _random.Next(WorkersPerBroker)))];
        foreach (Slot slot in slots)
        {
            await JoinAsync(slot);
        }

        foreach (QueueWorker worker in _workers.Values)
        {
            await AcknowledgeAsync(worker, [.. worker.Held], AcknowledgeType.Release);
        }

        await Eventually.True(AcceptAllAsync, () => Task.FromResult($"skipped {string.Join(", ", _due)} after\n{Story}"), Eventually.Patience, TimeSpan.FromMilliseconds(1));
        await AcceptAllAsync();
        await AcceptAllAsync();

        async Task<bool> AcceptAllAsync()
        {
            foreach (Slot slot in slots)
            {
                List<Job> jobs = await FetchAsync(slot, AllRecords, maxWaitMs: 0);
                RequireDue(jobs, _due);
                await AcknowledgeAsync(_workers[slot], jobs, AcknowledgeType.Accept);
            }

            return _due.Count == 0;
        }
    }

    private async Task<List<Job>> FetchAsync(Slot slot, int maxRecords, int maxWaitMs)
    {
        List<Job> jobs = await _workers[slot].FetchAsync(PartitionsOf(slot), maxRecords, maxWaitMs);
        jobs.ForEach(job => _story.Add($"{_workers[slot].MemberId} gets {job}"));
        return jobs;
    }

    private async Task AcknowledgeAsync(QueueWorker worker, IEnumerable<Job> jobs, AcknowledgeType type)
    {
        foreach (Job job in jobs)
        {
            ErrorCode error = await worker.AcknowledgeAsync(job, type);
            _story.Add($"{worker.MemberId}: {type} {job}: {error}");
            if (type == AcknowledgeType.Accept)
            {
                // A worker accepts only what it has just received, so a refusal means that it came from stale state.
                Assert.True(error == ErrorCode.None, $"an acceptance failed after\n{Story}");
                _due.Remove(job);
            }
        }
    }

    private async Task JoinAsync(Slot slot)
    {
        QueueWorker worker = await ConnectAsync(slot);
        if (_members.Add(worker.MemberId))
        {
            await cluster.JoinAsync(_queue, worker.MemberId);
        }
    }

    private async Task<QueueWorker> ConnectAsync(Slot slot)
    {
        if (!_workers.TryGetValue(slot, out QueueWorker? worker))
        {
            _connections++;
            worker = new QueueWorker(await cluster.ConnectAsync(slot.Broker), _queue, _topicId, $"worker-{_connections}-at-{slot.Broker}");
            _workers.Add(slot, worker);
        }

        return worker;
    }

    private void RequireDue(List<Job> jobs, HashSet<Job> due)
    {
        if (!due.IsSupersetOf(jobs))
        {
            Assert.Fail($"{string.Join(", ", jobs.Except(due))} was accepted or is before the start offset, after\n{Story}");
        }
    }

    private void Restart(int partition, long start)
    {
        _due.RemoveWhere(job => job.Partition == partition);
        MakeDue(partition, start);
    }

    private void MakeDue(int partition, long first)
    {
        for (long offset = first; offset < _ends[partition]; offset++)
        {
            _due.Add(new Job(partition, offset));
        }
    }

    private int[] PartitionsOf(Slot slot) => Array.FindAll(Partitions, partition => cluster.LeaderOf(_queue, partition) == slot.Broker);

    private Slot SlotAtLeaderOf(int partition) => new(cluster.LeaderOf(_queue, partition), _random.Next(WorkersPerBroker));

    private T Pick<T>(T[] choices) => choices[_random.Next(choices.Length)];

    /// <summary>One of a broker's workers. A new worker replaces one that has disconnected.</summary>
    private readonly record struct Slot(int Broker, int Index);
}
