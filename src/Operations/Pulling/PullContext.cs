namespace Compat.Operations.Pulling;

/// <summary>What a pull needs from its caller.</summary>
/// <param name="Time">The clock.</param>
/// <param name="Warn">Receives each warning.</param>
/// <param name="IsStrict">Whether a doubt about the copy or its masks ends the pull before a file is written.</param>
/// <param name="Cancellation">Stops the pull.</param>
public sealed record PullContext(TimeProvider Time, Action<string> Warn, bool IsStrict, CancellationToken Cancellation)
{
    internal void WarnOrFail(string text)
    {
        if (IsStrict)
        {
            throw new PullException(text);
        }

        Warn(text);
    }
}
