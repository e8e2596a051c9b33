namespace Compat.LoadTesting;

/// <summary>The result of one input.</summary>
public sealed class StepOutcome
{
    internal StepOutcome(string status, string message)
    {
        Status = status;
        Message = message;
    }

    /// <summary>Whether the output arrived in time.</summary>
    public bool IsOk => this == Received;

    /// <summary><c>received</c>, <c>missing</c> or <c>not-sent</c>.</summary>
    public string Status { get; }

    /// <summary>Why the step failed; empty if it did not.</summary>
    public string Message { get; }

    internal static StepOutcome Received { get; } = new("received", "");
}
