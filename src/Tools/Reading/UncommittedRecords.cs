using Compat.Client.Reading;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Tools.Reading;

/// <summary>Warns once if a read includes aborted or open transactions, because a copy of the output would commit their records.</summary>
internal sealed class UncommittedRecords(Action<string> warn)
{
    private const int MaxOpenTransactions = 100_000;

    private readonly Dictionary<(TopicPartition Partition, long ProducerId), long> _firstOffsets = [];
    private bool _hasWarned;

    /// <summary>Follows the transactions that begin before <paramref name="end"/>. Their markers may come after it.</summary>
    public void Observe(FetchedRecords records, long end)
    {
        if (_hasWarned)
        {
            return;
        }

        foreach (RecordBatch batch in records.Batches.Concat(records.Markers).Where(each => each.IsTransactional).OrderBy(each => each.BaseOffset))
        {
            var transaction = (records.Partition, batch.ProducerId);
            if (!batch.IsControl && batch.BaseOffset < end)
            {
                _firstOffsets.TryAdd(transaction, batch.BaseOffset);
            }
            else if (batch.IsControl && _firstOffsets.Remove(transaction, out long offset) && IsAbort(batch))
            {
                Warn($"{records.Partition} has an aborted transaction at offset {offset}");
            }
        }

        if (_firstOffsets.Count > MaxOpenTransactions)
        {
            WarnOfUnfinished();
        }
    }

    /// <summary>Warns if a transaction's marker has not been read.</summary>
    public void WarnOfUnfinished()
    {
        if (_firstOffsets.Count > 0)
        {
            ((TopicPartition partition, _), long offset) = _firstOffsets.First();
            Warn($"{partition} has a transaction at offset {offset} that may be open or aborted");
        }
    }

    private static bool IsAbort(RecordBatch marker)
    {
        foreach (Record record in marker.Records())
        {
            return ControlRecordTypes.Parse(record.Key) == ControlRecordType.Abort;
        }

        // Compaction has removed the marker's record.
        return false;
    }

    private void Warn(string finding)
    {
        if (_hasWarned)
        {
            return;
        }

        _hasWarned = true;
        warn($"{finding}, and such records are printed too. "
            + "--isolation-level read_committed leaves them out; read_uncommitted keeps them without this warning.");
    }
}
