namespace Compat.Cluster.Tests.Histories.Transactions;

/// <summary>Looks for anomalies in what clients saw of transactions.</summary>
internal sealed class TransactionChecker
{
    private readonly TransactionHistory _history;
    private readonly List<Anomaly> _anomalies = [];
    private readonly Dictionary<long, ObservedTransaction> _transactionOf = [];

    // What there is in the end.
    private readonly Dictionary<long, (string Partition, long Offset)> _committed = [];

    private TransactionChecker(TransactionHistory history) => _history = history;

    /// <summary>Checks a history. <see cref="TransactionHistory.Last"/> has read everything by now.</summary>
    public static IReadOnlyList<Anomaly> Check(TransactionHistory history) => new TransactionChecker(history).Check();

    private List<Anomaly> Check()
    {
        foreach (ObservedTransaction transaction in _history.Writers.SelectMany(writer => writer.Transactions))
        {
            foreach ((_, long value) in transaction.Writes)
            {
                _transactionOf[value] = transaction;
            }
        }

        CheckPlaces();
        foreach (ObservedReader reader in _history.Readers.Append(_history.Last))
        {
            CheckReader(reader);
        }

        foreach (ObservedWriter writer in _history.Writers)
        {
            writer.Transactions.ToList().ForEach(CheckWhole);
            CheckOrder(writer);
        }

        _anomalies.AddRange(TransformationChecker.Check(_history, _committed));
        CheckEnds();
        return _anomalies;
    }

    /// <summary>A value has one place, and a place one value, whoever reads it.</summary>
    private void CheckPlaces()
    {
        Dictionary<(string, long), long> valueAt = [];
        Dictionary<long, (string Partition, long Offset)> placeOf = [];
        foreach ((string partition, List<ReadRecord> records) in _history.Readers.Append(_history.Last).SelectMany(reader => reader.Partitions))
        {
            foreach (ReadRecord record in records)
            {
                if (!valueAt.TryAdd((partition, record.Offset), record.Value) && valueAt[(partition, record.Offset)] is var other && other != record.Value)
                {
                    Report(AnomalyKind.InconsistentOffsets, partition, $"offset {record.Offset} has the values {other} and {record.Value}");
                }

                if (!placeOf.TryAdd(record.Value, (partition, record.Offset)) && placeOf[record.Value] is var place && place != (partition, record.Offset))
                {
                    Report(AnomalyKind.Duplicate, partition, $"{record.Value} is at {record.Offset}, and at {place.Offset} of {place.Partition}");
                }
            }
        }

        foreach ((string partition, List<ReadRecord> records) in _history.Last.Partitions)
        {
            records.ForEach(record => _committed[record.Value] = (partition, record.Offset));
        }
    }

    private void CheckReader(ObservedReader reader)
    {
        foreach ((string partition, List<ReadRecord> records) in reader.Partitions)
        {
            CheckProgress(partition, records);
            if (reader.IsCommitted)
            {
                records.ForEach(record => CheckCommitted(partition, record));
            }
        }
    }

    private void CheckCommitted(string partition, ReadRecord record)
    {
        if (_transactionOf.TryGetValue(record.Value, out ObservedTransaction? transaction))
        {
            if (transaction.Fate is Fate.Aborted or Fate.Open)
            {
                Report(AnomalyKind.AbortedRead, partition, $"{record.Value} was read at {record.Offset} although its transaction was not committed");
                return;
            }

            if (record.Moment < transaction.CommitMoment)
            {
                Report(AnomalyKind.UncommittedRead, partition, $"{record.Value} was read at {record.Offset} before its commit was asked for");
            }
        }

        if (!_committed.ContainsKey(record.Value))
        {
            Report(AnomalyKind.LostWrite, partition, $"{record.Value} was read at {record.Offset}, and is not there in the end");
        }
    }

    /// <summary>Nobody goes back, or passes over what is committed in the end.</summary>
    private void CheckProgress(string partition, List<ReadRecord> records)
    {
        List<ReadRecord> all = _history.Last.Partitions.GetValueOrDefault(partition) ?? [];
        int next = 0;
        for (int index = 0; index < records.Count; index++)
        {
            long offset = records[index].Offset;
            long before = index == 0 ? offset - 1 : records[index - 1].Offset;
            if (offset <= before)
            {
                Report(AnomalyKind.NonmonotonicPoll, partition, $"{offset} was read after {before}");
                return;
            }

            while (next < all.Count && all[next].Offset <= before)
            {
                next++;
            }

            if (next < all.Count && all[next].Offset < offset)
            {
                Report(AnomalyKind.PollSkip, partition, $"{all[next].Value} at {all[next].Offset} was passed over from {before} to {offset}");
            }
        }
    }

    /// <summary>All records of a transaction are there, or none; all if the commit was acknowledged.</summary>
    private void CheckWhole(ObservedTransaction transaction)
    {
        (string Partition, long Value)[] missing = [.. transaction.Writes.Where(write => !_committed.ContainsKey(write.Value))];
        if (missing.Length == 0 || transaction.Fate is Fate.Open or Fate.Aborted)
        {
            return;
        }

        if (missing.Length < transaction.Writes.Count)
        {
            (string partition, long value) = transaction.Writes.First(write => _committed.ContainsKey(write.Value));
            Report(
                AnomalyKind.TornTransaction,
                missing[0].Partition,
                $"{string.Join(", ", missing.Select(write => write.Value))} is missing, and {value} of the same transaction is in {partition}; its commit is {transaction.Fate}");
        }
        else if (transaction.Fate == Fate.Committed)
        {
            Report(AnomalyKind.LostWrite, missing[0].Partition, $"{string.Join(", ", missing.Select(write => write.Value))} was committed and is missing");
        }
    }

    private void CheckOrder(ObservedWriter writer)
    {
        Dictionary<string, (long Value, long Offset)> last = new(StringComparer.Ordinal);
        foreach ((string partition, long value) in writer.Transactions.SelectMany(transaction => transaction.Writes))
        {
            if (_committed.TryGetValue(value, out (string Partition, long Offset) place))
            {
                if (last.TryGetValue(partition, out (long Value, long Offset) before) && place.Offset < before.Offset)
                {
                    Report(AnomalyKind.Reordered, partition, $"{value} is at {place.Offset}, before {before.Value} at {before.Offset}, which was written first");
                }

                last[partition] = (value, place.Offset);
            }
        }
    }

    private void CheckEnds()
    {
        foreach (PartitionEnd end in _history.Ends.Where(end => end.LastStableOffset < end.HighWatermark))
        {
            Report(AnomalyKind.HangingTransaction, end.Partition, $"the last stable offset stays at {end.LastStableOffset}, below the high watermark {end.HighWatermark}");
        }
    }

    private void Report(AnomalyKind kind, string partition, string description) => _anomalies.Add(new Anomaly(kind, partition, description));
}
