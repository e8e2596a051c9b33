namespace Compat.Testing.Records;

/// <summary>
/// Unwanted records that were still in flight when the time of an absence ended. The absence may mean "never" or "not yet", and only the
/// rest of the test tells which. So such a record fails the test at its end, unless the test expects it first.
/// A test that only reads the record may or may not have looked at it, and gets a warning.
/// </summary>
internal sealed class LateRecords
{
    private const int Limit = 100;

    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];
    private readonly List<Entry> _read = [];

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

    /// <summary>A wait for any record does not accept one that the test has forbidden by its content.</summary>
    public void NoteExpected(KafkaRecord record, WantedRecord wanted) =>
        Settle(entry => entry.IsAbout(record), entry => entry.Unwanted.MatchesAll || !wanted.MatchesAll);

    /// <summary>A count does not accept a record that the test has forbidden by its content.</summary>
    public void NoteCounted(TopicRange range) => Settle(entry => range.Includes(entry.First), entry => entry.Unwanted.MatchesAll);

    public void NoteRead(TopicRange range) => Settle(entry => range.Includes(entry.First), _ => false);

    /// <summary>Returns a warning for each record that the test has read without expecting it.</summary>
    public List<string> DescribeRead(bool forgets)
    {
        lock (_lock)
        {
            List<string> warnings = _read.ConvertAll(entry => $"{entry.Failure} The test has only read or counted it.");
            if (forgets)
            {
                _read.Clear();
            }

            return warnings;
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

    private void Settle(Predicate<Entry> isReturned, Predicate<Entry> isAccepted)
    {
        lock (_lock)
        {
            _read.AddRange(_entries.FindAll(isReturned).Take(Limit - _read.Count));
            _entries.RemoveAll(isReturned);
            _read.RemoveAll(entry => isReturned(entry) && isAccepted(entry));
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
