namespace Compat.Checking.Running;

/// <summary>The long waits before a failure is reported. Once such a wait was in vain, the later runs of the check omit it.</summary>
internal sealed class Confirmations(bool isEnabled)
{
    /// <summary>An outbox may take over the rows of a dead instance only when their lease has ended.</summary>
    public static readonly TimeSpan LossLimit = TimeSpan.FromSeconds(150);

    /// <summary>Back-offs and circuit breakers often pause for a minute.</summary>
    public static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(75);

    public bool ConfirmsLoss { get; set; } = isEnabled;

    /// <summary>It covers the verdicts "stuck" and "state differs".</summary>
    public bool ConfirmsStall { get; set; } = isEnabled;
}
