using Compat.Operations.Records;

namespace Compat.Operations.Sending;

/// <summary>
/// Answers questions about a whole input, so that the order of its records does not decide their meaning. Each question reads the input
/// once more, and is asked only for an ambiguous record. The answer is no for a pipe, which cannot be read again.
/// </summary>
internal sealed class InputSurvey(TopicLookup lookup, Func<IEnumerable<RecordLine>>? readAgain)
{
    private bool? _hasDecimalBytes;
    private bool? _needsFirstMessage;

    public bool HasDecimalBytes => _hasDecimalBytes ??= Finds(trial => trial.HasDecimalBytes);

    public bool NeedsFirstMessage => _needsFirstMessage ??= Finds(trial => trial.NeedsFirstMessage);

    private bool Finds(Predicate<PartPlan> isFound)
    {
        // The trial accepts an ambiguous decimal, because the evidence may be in a later field of the same record.
        var trial = new PartPlan(lookup, WriteWarnings.Silent(), new InputSurvey(lookup, readAgain: null) { _hasDecimalBytes = true });
        try
        {
            foreach (RecordLine record in readAgain?.Invoke().Where(record => !record.IsVoid) ?? [])
            {
                trial.Encode(record);
                if (isFound(trial))
                {
                    return true;
                }
            }
        }
        catch (LineException)
        {
            // The write itself refuses this record or an earlier one.
        }

        return isFound(trial);
    }
}
