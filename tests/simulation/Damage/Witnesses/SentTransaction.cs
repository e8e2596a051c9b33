namespace Compat.Simulation.Damage.Witnesses;

/// <summary>What the clients know of a transaction.</summary>
internal sealed class SentTransaction
{
    /// <summary>False until its producer asks for the commit; null from then until the result is confirmed or read.</summary>
    public bool? IsCommitted { get; set; } = false;

    /// <summary>When its producer got the result.</summary>
    public TimeSpan? EndedAt { get; set; }
}
