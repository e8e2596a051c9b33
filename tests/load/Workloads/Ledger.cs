namespace Compat.Load.Workloads;

/// <summary>Numbers the records of a scenario, and compares what the producers were told with what the topic contains. Thread-safe.</summary>
public sealed class Ledger
{
    private const int MaxExamples = 5;

    private readonly Lock _lock = new();
    private readonly List<Outcome> _outcomes = [];
    private int _acknowledged;

    private enum Outcome : byte
    {
        /// <summary>The send failed or timed out. The broker may have stored the record, but not twice.</summary>
        Unknown,
        Acknowledged,
        Aborted,
    }

    public int Acknowledged => Volatile.Read(ref _acknowledged);

    /// <summary>The id of a new record.</summary>
    public int Add()
    {
        lock (_lock)
        {
            _outcomes.Add(Outcome.Unknown);
            return _outcomes.Count - 1;
        }
    }

    public void Acknowledge(int id)
    {
        lock (_lock)
        {
            _outcomes[id] = Outcome.Acknowledged;
            _acknowledged++;
        }
    }

    public void Abort(int id)
    {
        lock (_lock)
        {
            _outcomes[id] = Outcome.Aborted;
        }
    }

    /// <summary>The violations of exactly-once delivery, given the ids of all records in the topic.</summary>
    public IReadOnlyList<string> Check(IEnumerable<int> stored)
    {
        Outcome[] outcomes;
        lock (_lock)
        {
            outcomes = [.. _outcomes];
        }

        int[] copies = new int[outcomes.Length];
        int foreign = 0;
        foreach (int id in stored)
        {
            if (id >= 0 && id < copies.Length)
            {
                copies[id]++;
            }
            else
            {
                foreign++;
            }
        }

        List<string> violations = foreign > 0 ? [$"records that this test did not send: {foreign}"] : [];
        Report("lost records", id => outcomes[id] == Outcome.Acknowledged && copies[id] == 0);
        Report("duplicated records", id => copies[id] > 1);
        Report("visible records of aborted transactions", id => outcomes[id] == Outcome.Aborted && copies[id] > 0);
        return violations;

        void Report(string kind, Func<int, bool> isViolation)
        {
            IEnumerable<int> ids = Enumerable.Range(0, outcomes.Length).Where(isViolation);
            if (ids.Count() is > 0 and int count)
            {
                violations.Add($"{kind}: {count} (ids {string.Join(", ", ids.Take(MaxExamples))}{(count > MaxExamples ? ", ..." : "")})");
            }
        }
    }
}
