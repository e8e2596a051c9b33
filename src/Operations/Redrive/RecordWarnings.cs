using Compat.Operations.Sending;

namespace Compat.Operations.Redrive;

/// <summary>Collects what a user may not expect of the records that a run sends.</summary>
internal sealed class RecordWarnings(RedriveOptions options, TimeProvider time)
{
    private readonly List<string> _unseenHeaders = [.. options.DroppedHeaders.Distinct()];

    // Two are enough for the warning.
    private readonly SortedSet<string> _mixedTopics = new(StringComparer.Ordinal);
    private bool _keepsMessageId;
    private long _records;
    private long _empty;
    private long _expired;
    private long _repeated;

    /// <summary>Takes a dead letter or its original, before any header is removed.</summary>
    public void NoteHeaders(StoredRecord record)
    {
        if (_unseenHeaders.Count > 0)
        {
            _unseenHeaders.RemoveAll(record.HasHeader);
        }
    }

    /// <summary>Takes a dead letter, and its record as it is sent.</summary>
    public void NoteChosen(DeadLetter letter, StoredRecord record, bool wasSentBefore)
    {
        _records++;
        _keepsMessageId = _keepsMessageId || (options.Headers == LetterFormat.Wolverine && record.HasHeader(LetterFormat.WolverineId));
        _empty += record.IsEmpty ? 1 : 0;
        _repeated += wasSentBefore ? 1 : 0;
        _expired += HasExpired(letter, record) ? 1 : 0;
        if (options.To is not null && _mixedTopics.Count < 2 && TopicOf(letter) is { } topic)
        {
            _mixedTopics.Add(topic);
        }
    }

    public IEnumerable<string> Warnings()
    {
        if (_records == 0)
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

        if (_mixedTopics.Count > 1)
        {
            string topics = string.Join(" and ", _mixedTopics.Select(LetterRouter.Shorten));
            yield return $"--to mixes the records of several source topics in {options.To}, such as {topics}.";
        }

        if (_expired > 0)
        {
            yield return DescribeExpired();
        }

        foreach (string name in _unseenHeaders)
        {
            string advice = name.Contains(',') ? "Repeat --drop-header for each name." : "Check its spelling and case.";
            yield return $"No selected record had the header \"{name}\" to drop. {advice}";
        }

        if (_keepsMessageId)
        {
            yield return "Wolverine's durable inbox silently discards a record whose id it still holds. "
                + $"If the application has one, use {SpellDrop(LetterFormat.WolverineId)}.";
        }
    }

    /// <summary>Without <c>--headers</c>, a run has not read a framework's headers.</summary>
    private static string? TopicOf(DeadLetter letter)
    {
        DeadLetter? read = letter.HasTopic ? letter : LetterFormat.Of(letter.Record)?.Read(letter.Partition, letter.Record);
        return read is { HasTopic: true } ? read.HomeTopic : null;
    }

    private bool HasExpired(DeadLetter letter, StoredRecord record) =>
        LetterFormat.DeadlineOf(record) < time.GetUtcNow() && (options.Headers ?? LetterFormat.Of(letter.Record)) == LetterFormat.Wolverine;

    private string DescribeExpired()
    {
        string others = options.IsDryRun || _expired == _records ? "" : " That also repeats the other records, unless a filter excludes them.";
        return $"This includes {WritePlan.Counted(_expired, "record")} whose deadline in the header {LetterFormat.WolverineDeadline} has passed. "
            + "Wolverine discards such a record unhandled. "
            + $"To have it handled anyway, use {SpellDrop(LetterFormat.WolverineDeadline)}.{others}";
    }

    private string SpellDrop(string header) => $"{(options.IsDryRun ? "" : "--again ")}--drop-header {header}";
}
