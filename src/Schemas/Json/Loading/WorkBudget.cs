using Compat.Schemas.Formats;

namespace Compat.Schemas.Json.Loading;

/// <summary>Limits the work of one comparison or validation. Only slow patterns count by time, so a busy machine gives the same result.</summary>
internal sealed class WorkBudget(string activity)
{
    /// <summary>A few seconds of work. A step is about one look-up in a table.</summary>
    public const long MaxSteps = 50_000_000;

    private long _steps;

    public void Spend(long steps)
    {
        if ((_steps += steps) > MaxSteps)
        {
            throw new SchemaException($"{activity} exceeds the limit of {MaxSteps} steps. Use fewer branches in \"oneOf\" and \"anyOf\", or fewer and simpler patterns.");
        }
    }
}
