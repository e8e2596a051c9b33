namespace Compat.Coordination.Logs;

/// <summary>States that a log had committed all records below an offset by the end of a leader epoch.</summary>
internal readonly record struct LogPosition(int Epoch, long Offset)
{
    public const int NoEpoch = -1;
}
