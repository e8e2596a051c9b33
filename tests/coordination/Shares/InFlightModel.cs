using Compat.Coordination.Shares;
using Compat.Coordination.Shares.Delivery;
using Compat.Wire;

namespace Compat.Coordination.Tests.Shares;

/// <summary>Holds <see cref="InFlightRecords"/> against one line a record: who has it, how often it was delivered, whether it is done.</summary>
internal sealed class InFlightModel(Random random)
{
    private const int End = 80;
    private const string Releasing = "releasing";
    private const string Finishing = "finishing";

    private readonly DeliveryLimits _limits = new() { DeliveryCount = random.Next(2, 8), Records = random.Next(10, 40), LockMs = 100 };
    private readonly string?[] _owners = new string?[End];
    private readonly int[] _deliveries = new int[End];
    private readonly bool[] _isDone = new bool[End];
    private readonly List<(StateChange Change, List<(int Offset, bool IsDone)> Offsets)> _open = [];
    private readonly DeliveredBatches _logged = new();
    private readonly List<ReadBatch> _log = [];
    private InFlightRecords _records = new(0, [], new DeliveryLimits(), 0);
    private long _loggedStart;
    private long _now;

    public void Run(int steps)
    {
        for (int offset = 0; offset < End;)
        {
            int last = Math.Min(End - 1, offset + random.Next(8));
            _log.Add(new(offset, last, random.Next(10) == 0));
            offset = last + 1;
        }

        for (int step = 0; step < steps; step++)
        {
            string member = $"m{random.Next(3)}";
            switch (random.Next(12))
            {
                case < 4:
                    Acquire(member);
                    break;
                case < 8:
                    Acknowledge(member);
                    break;
                case 8:
                    Release(_records.Release(member, _limits));
                    break;
                case 9:
                    _now += random.Next(100);
                    Release(_records.ReleaseExpired(_limits, _now));
                    break;
                case 10:
                    Complete();
                    break;
                default:
                    if (random.Next(5) == 0)
                    {
                        ChangeLeader();
                    }

                    break;
            }

            Assert.True(_owners.Count(owner => owner is not (null or Finishing)) <= _limits.Records + 8, "more records are in hands than the group may have");
        }

        // In the end everything is done: nobody and nothing is stuck.
        while (_open.Count > 0)
        {
            Complete();
        }

        for (int turn = 0; _records.StartOffset < End; turn++)
        {
            Assert.True(turn < 2_000, $"stuck at {_records.StartOffset}");
            _now += 100;
            Release(_records.ReleaseExpired(_limits, _now));
            Acquire("last");
        }
    }

    private void Acquire(string member)
    {
        if (_records.FindNext(_limits, _now) is not { } next || next >= End)
        {
            return;
        }

        Assert.NotEqual(DeliveryOutcome.Blocked, _records.Find(next, _limits, _now, journal: null).Outcome);

        ReadBatch[] read = [.. _log.Where(batch => batch.LastOffset >= next).Take(random.Next(1, 5))];
        int wanted = random.Next(1, 12);
        bool isExact = random.Next(2) == 0;
        List<DeliveredBatch> acquired = _records.Acquire(new(member, wanted, random.Next(1, 20), isExact), next, read, _limits, _now);
        Assert.True(!isExact || acquired.Sum(batch => batch.LastOffset - batch.FirstOffset + 1) <= wanted);
        foreach (DeliveredBatch batch in acquired)
        {
            for (long offset = batch.FirstOffset; offset <= batch.LastOffset; offset++)
            {
                Assert.True(_owners[offset] is null, $"{offset} is delivered to {member}, and {_owners[offset]} has it");
                Assert.False(_isDone[offset], $"{offset} is delivered again although it is done");
                Assert.DoesNotContain(_log, each => each.IsSkipped && each.BaseOffset <= offset && offset <= each.LastOffset);
                _owners[offset] = member;
                Assert.Equal(++_deliveries[offset], batch.DeliveryCount);
                Assert.True(batch.DeliveryCount <= _limits.DeliveryCount);
            }
        }
    }

    private void Acknowledge(string member)
    {
        int first = Array.FindIndex(_owners, owner => owner == member);
        if (first < 0)
        {
            return;
        }

        int count = 1;
        while (first + count < End && _owners[first + count] == member && random.Next(4) != 0)
        {
            count++;
        }

        sbyte[] types = [.. Enumerable.Range(0, count).Select(_ => (sbyte)random.Next(1, 4))];
        ErrorCode error = _records.Acknowledge(member, [new(first, first + count - 1, types)], _limits, _now, out StateChange change);
        Assert.Equal(ErrorCode.None, error);
        List<(int Offset, bool IsDone)> offsets =
            [.. types.Select((type, index) => (first + index, type != 2 || _deliveries[first + index] >= _limits.DeliveryCount))];
        _open.Add((change, offsets));
        foreach ((int offset, bool isDone) in offsets)
        {
            _owners[offset] = isDone ? Finishing : Releasing;
        }
    }

    private void Complete()
    {
        if (_open.Count == 0)
        {
            return;
        }

        int index = random.Next(_open.Count);
        (StateChange change, List<(int Offset, bool IsDone)> offsets) = _open[index];
        _open.RemoveAt(index);
        Log(change);
        _records.Complete(change, isLogged: true, _limits, _now);
        foreach ((int offset, bool isDone) in offsets)
        {
            _owners[offset] = null;
            _isDone[offset] = isDone;
        }
    }

    private void Release(StateChange change)
    {
        foreach (DeliveredBatch batch in change.Batches)
        {
            for (long offset = batch.FirstOffset; offset <= batch.LastOffset; offset++)
            {
                _owners[offset] = null;
                _isDone[offset] = batch.State != DeliveryState.Available;
            }
        }

        Log(change);
    }

    private void Log(StateChange change)
    {
        foreach (DeliveredBatch batch in change.Batches)
        {
            _logged.Merge(batch);
        }

        _loggedStart = Math.Max(_loggedStart, _records.StartOffset);
        _logged.RemoveBefore(_loggedStart);
    }

    /// <summary>The next leader knows what was logged; what members had comes back.</summary>
    private void ChangeLeader()
    {
        _open.Clear();
        _records = new InFlightRecords(_loggedStart, _logged, _limits, _now);
        for (int offset = 0; offset < End; offset++)
        {
            DeliveredBatch logged = _logged.FirstOrDefault(batch => batch.FirstOffset <= offset && offset <= batch.LastOffset);
            _owners[offset] = null;
            _deliveries[offset] = logged.DeliveryCount;
            _isDone[offset] = offset < _loggedStart || logged.State is DeliveryState.Acknowledged or DeliveryState.Archived;
        }
    }
}
