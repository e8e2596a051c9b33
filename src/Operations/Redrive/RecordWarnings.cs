using Compat.Operations.Sending;

namespace Compat.Operations.Redrive;

/// <summary>Collects what a user may not expect of the records that a run sends.</summary>
internal sealed class RecordWarnings(RedriveOptions options)
{
    private readonly List<string> _unseenHeaders = [.. options.DroppedHeaders.Distinct()];
    private bool _hasRecords;
    private bool _usesPartitioner;
    private bool _keepsMessageId;
    private long _empty;
    private long _repeated;

    /// <summary>Takes a dead letter or its original, before any header is removed.</summary>
    public void NoteHeaders(StoredRecord record)
    {
        if (_unseenHeaders.Count > 0)
        {
            _unseenHeaders.RemoveAll(record.HasHeader);
        }
    }

    /// <summary>Notes that a key has chosen among several partitions.</summary>
    public void NotePartitioner() => _usesPartitioner = true;

    /// <summary>Takes a record as it is sent.</summary>
    public void NoteChosen(StoredRecord record, bool wasSentBefore)
    {
        _hasRecords = true;
        _keepsMessageId = _keepsMessageId || (options.Headers == LetterFormat.Wolverine && record.HasHeader(LetterFormat.WolverineId));
        _empty += record.IsEmpty ? 1 : 0;
        _repeated += wasSentBefore ? 1 : 0;
    }

    public IEnumerable<string> Warnings()
    {
        if (!_hasRecords)
        {
            yield break;
        }

        if (_repeated > 0)
        {
            yield return $"This repeats {WritePlan.Counted(_repeated, "dead letter")} that an earlier run sent back.";
        }

        if (_empty > 0)
        {
            yield return $"This includes {WritePlan.Counted(_empty, "record")} with neither key nor value.";
        }

        if (_usesPartitioner && options.Partitioner is null)
        {
            yield return options.DefaultPartitioner.DescribeAsAssumed("--partitioner");
        }

        foreach (string name in _unseenHeaders)
        {
            string advice = name.Contains(',') ? "Repeat --drop-header for each name." : "Check its spelling and case.";
            yield return $"No selected record had the header \"{name}\" to drop. {advice}";
        }

        if (_keepsMessageId)
        {
            yield return "Wolverine's durable inbox silently discards a record whose id it still holds. "
                + $"If the application has one, use {(options.IsDryRun ? "" : "--again ")}--drop-header {LetterFormat.WolverineId}.";
        }
    }
}
