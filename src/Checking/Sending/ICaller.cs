using Compat.Operations.Records;
using Compat.Operations.Repeating;

namespace Compat.Checking.Sending;

internal enum CallOutcome
{
    /// <summary>The application owes the outputs.</summary>
    Accepted,

    /// <summary>The request has certainly not arrived.</summary>
    NotSent,

    /// <summary>The outputs may or may not exist, and a caller would try again.</summary>
    Unknown,

    /// <summary>A caller would not try again.</summary>
    Refused,
}

/// <summary>The end of one attempt. The text continues "The request", and the reason is the service's own.</summary>
internal sealed record CallResult(CallOutcome Outcome, string Text, string Reason = "")
{
    public string TextWithReason => Reason.Length == 0 ? Text : $"{Text} ({Reason})";
}

/// <summary>Makes single requests to the application. It is thread-safe.</summary>
internal interface ICaller : IDisposable
{
    /// <summary>Whether the application accepts connections; null if only a request can tell.</summary>
    Task<bool?> ProbeAsync(CancellationToken cancellation);

    Task<CallResult> CallAsync(RecordLine sample, Placeholders values, CancellationToken cancellation);
}
