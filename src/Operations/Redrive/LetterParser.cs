using Compat.Operations.Sending;

namespace Compat.Operations.Redrive;

/// <summary>Reads records as the dead letters that a run's options ask for, and counts those that the options do not fit.</summary>
internal sealed class LetterParser(RedriveOptions options, EnvelopeReader envelope, RecordWarnings warnings)
{
    private readonly SortedSet<string> _otherFormats = new(StringComparer.Ordinal);
    private long _withoutSource;
    private long _sentBefore;
    private long _excluded;
    private long _withoutPlace;

    /// <summary>The dead letter; null if the record is none, was sent already, or does not match the filters.</summary>
    public DeadLetter? Choose(int partition, StoredRecord record, RedriveProgress progress)
    {
        DeadLetter letter = Read(partition, record);
        if (!options.SendsAgain && progress.Contains(letter))
        {
            _sentBefore++;
            return null;
        }

        if (!letter.HasTopic)
        {
            NoteMissingSource(letter, record);
        }

        if (options.IsForShareGroups && !letter.HasSource)
        {
            return null;
        }

        if (!letter.IsChosenBy(options))
        {
            _excluded++;
            _withoutPlace += letter.FirstTopic is not null && options.FiltersByPlace ? 1 : 0;
            return null;
        }

        warnings.NoteHeaders(record);
        return options is { Headers: null, To: not null } ? letter with { Record = record } : letter;
    }

    /// <summary>Why a run has found nothing to send.</summary>
    public IEnumerable<string> ExplainNothing()
    {
        if (_sentBefore > 0)
        {
            yield return $"Skipped {WritePlan.Counted(_sentBefore, "dead letter")} that an earlier run sent back. --again repeats them.";
        }

        if (_excluded > 0)
        {
            yield return $"Skipped {WritePlan.Counted(_excluded, "dead letter")} that the filters exclude.";
        }
    }

    public IEnumerable<string> Warnings()
    {
        string records = $"{WritePlan.Counted(_withoutSource, "record")} of {options.Topic}";
        if (_withoutSource > 0 && options.IsForShareGroups)
        {
            yield return $"Skipped {records} without the headers of a share group. "
                + $"To send them, use --headers with {LetterFormat.Choices}. --to TOPIC sends them too, {LetterRouter.MixesTopics}.";
        }
        else if (_withoutSource > 0 && (options.FiltersBySource || options.Group is not null || options.Reason is not null))
        {
            yield return $"Skipped {records} without a known source, group or reason to filter by. --where searches any record.";
        }

        if (_withoutPlace > 0)
        {
            yield return $"Skipped {WritePlan.Counted(_withoutPlace, "dead letter")} from retry topics or scheduled retries, "
                + "whose first partition and offset are unknown.";
        }

        foreach (string format in _otherFormats)
        {
            yield return $"Some records have dead-letter headers that only --headers {format} reads and removes.";
        }
    }

    private DeadLetter Read(int partition, StoredRecord record)
    {
        if (options.Envelope.TopicFrom is not null)
        {
            return DeadLetter.WithoutSource(partition, record) with { FirstTopic = envelope.TopicOf(record).Topic };
        }

        return options.Headers?.Read(partition, record) ?? DeadLetter.TryRead(partition, record) ?? DeadLetter.WithoutSource(partition, record);
    }

    private void NoteMissingSource(DeadLetter letter, StoredRecord record)
    {
        _withoutSource += letter.Reason.Length == 0 ? 1 : 0;
        if (LetterFormat.Of(record) is { } format && format != options.Headers)
        {
            _otherFormats.Add(format.Name);
        }
    }
}
