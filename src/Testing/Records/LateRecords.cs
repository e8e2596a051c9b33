namespace Compat.Testing.Records;

/// <summary>
/// Unwanted records that were still in flight when the time of an absence ended. The absence may mean "never" or "not yet", and only the
/// rest of the test tells which. So such a record fails the test at its end, unless the test expects it first.
/// </summary>
internal sealed class LateRecords
{
    private const int Limit = 100;

    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];

    /// <exception cref="KafkaAssertionException">The list is full, so the record fails the test now.</exception>
    public void Add(TopicRange range, WantedRecord unwanted, KafkaRecord record)
    {
        var entry = new Entry(range, unwanted, record);
        lock (_lock)
        {
            if (_entries.Count == Limit)
            {
                throw new KafkaAssertionException(entry.Failure);
            }

            _entries.Add(entry);
        }
    }

    public bool Contains(KafkaRecord record)
    {
        lock (_lock)
        {
            return _entries.Exists(entry => entry.IsAbout(record));
        }
    }

    /// <summary>Notes that the test has expected a record.</summary>
    public void Accept(KafkaRecord record)
    {
        lock (_lock)
        {
            _entries.RemoveAll(entry => entry.IsAbout(record));
        }
    }

    /// <summary>Notes that the test has counted or read these records.</summary>
    public void Accept(TopicRange range)
    {
        lock (_lock)
        {
            _entries.RemoveAll(entry => range.Includes(entry.First));
        }
    }

    /// <summary>Removes the records, and returns a message for each.</summary>
    public List<string> TakeFailures()
    {
        lock (_lock)
        {
            List<string> failures = _entries.ConvertAll(entry => entry.Failure);
            _entries.Clear();
            return failures;
        }
    }

    private sealed record Entry(TopicRange Range, WantedRecord Unwanted, KafkaRecord First)
    {
        public string Failure => $"A record{Unwanted} has come to {Range}, which it should not:\n  {First}\n"
            + "A retry, a fault or an open transaction delayed it beyond the check for its absence. "
            + "If that check means \"not yet\", expect the record afterwards.";

        // A retry may bring several records. A predicate cannot judge the others, because it may belong to a finished request.
        public bool IsAbout(KafkaRecord record) => Range.Includes(record)
            && ((record.Partition, record.Offset) == (First.Partition, First.Offset) || (Unwanted.Condition is null && Unwanted.HasAllParts(record)));
    }
}
