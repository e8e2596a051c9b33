namespace Compat.Coordination.Groups.Offsets;

/// <summary>When commits changed an offset. Many clients also commit an unchanged one, which shows no progress.</summary>
/// <param name="MovedMs">The last change, milliseconds since 1970.</param>
/// <param name="LastGapMs">The time between the last two changes; 0 if there was only one.</param>
/// <param name="IntervalMs">The shorter of the last two gaps, so that one idle period does not count as the client's interval.</param>
internal readonly record struct CommitRhythm(long MovedMs, int LastGapMs = 0, int IntervalMs = 0)
{
    public CommitRhythm AfterMove(long nowMs)
    {
        int gapMs = (int)Math.Clamp(nowMs - MovedMs, 1, int.MaxValue);
        return new CommitRhythm(nowMs, gapMs, LastGapMs == 0 ? gapMs : Math.Min(gapMs, LastGapMs));
    }
}
