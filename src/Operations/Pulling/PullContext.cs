namespace Compat.Operations.Pulling;

/// <summary>What a pull needs from its caller.</summary>
/// <param name="Time">The clock.</param>
/// <param name="Warn">Receives each warning. A new warning calls it directly, so that it fails no strict pull.</param>
/// <param name="IsStrict">Whether a doubt about the copy or its masks ends the pull before a file is written.</param>
/// <param name="Cancellation">Stops the pull.</param>
public sealed record PullContext(TimeProvider Time, Action<string> Warn, bool IsStrict, CancellationToken Cancellation)
{
    /// <summary>Whether a strict pull only warns of the records and settings that it leaves out.</summary>
    public bool AllowsPartial { get; init; }

    /// <summary>Reports a part that the copy lacks. A failure names the option that accepts it.</summary>
    internal void ReportOmission(string text, string option = "--allow-partial")
    {
        if (IsStrict && !AllowsPartial)
        {
            throw new PullException($"{text.TrimEnd('.')}. {option} accepts that, and the masks are still checked");
        }

        Warn(text);
    }

    internal void WarnOrFail(string text)
    {
        if (IsStrict)
        {
            throw new PullException(text);
        }

        Warn(text);
    }
}
