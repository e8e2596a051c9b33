namespace Compat.Brokers.Faults;

/// <summary>The effect of a fault on a request.</summary>
public enum FaultEffect
{
    /// <summary>The request gets an error response and is not processed.</summary>
    Answer,

    /// <summary>The request is processed after a delay.</summary>
    Delay,

    /// <summary>The request is not processed and gets no response.</summary>
    Drop,

    /// <summary>The request is not processed, and its connection is closed.</summary>
    Close,

    /// <summary>The request is processed, and its connection is closed before the response.</summary>
    LoseAnswer,

    /// <summary>The request is processed, and its connection is closed in the middle of the response.</summary>
    CutAnswer,

    /// <summary>The request is processed after the fault is released.</summary>
    Hold,
}
