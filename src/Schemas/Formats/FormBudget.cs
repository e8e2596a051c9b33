namespace Compat.Schemas.Formats;

/// <summary>
/// Limits the work that one assertion spends on advice about its pattern. A step is about one look-up in a table, so a busy machine
/// gives the same advice. Work that does not fit is left out.
/// </summary>
internal sealed class FormBudget
{
    /// <summary>About 10 ms of work.</summary>
    public const int MaxSteps = 500_000;

    /// <summary>The check of one JSON value against one type, which may build a message.</summary>
    public const int StepsOfVisit = 10;

    private long _left = MaxSteps;

    /// <summary>Takes the steps if that many are left.</summary>
    public bool TrySpend(long steps)
    {
        if (steps > _left)
        {
            return false;
        }

        _left -= steps;
        return true;
    }
}
