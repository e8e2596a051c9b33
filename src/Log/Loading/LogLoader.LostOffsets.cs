using Compat.Log.Damage;
using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Wire.Records;

namespace Compat.Log.Loading;

/// <summary>Keeps the offsets of each loss for replays, which cannot tell a hole from compaction, or see a former end.</summary>
internal sealed partial class LogLoader
{
    private bool _hasCutEnd;

    /// <summary>The ranges before the end that the log lacks.</summary>
    public List<LostOffsets> Holes { get; } = [];

    /// <summary>The content of the <see cref="LostEndsFile"/>.</summary>
    public List<LostOffsets> LostEnds { get; private set; } = [];

    private void ReadLostEnds(LogDirectoryContent content)
    {
        if (content.Has(LogFiles.LostEnds.Name))
        {
            LostEnds = LostEndsFile.Read(context.Storage, folder);
        }
    }

    private void KeepMissing(long from, long to, LogLoss loss)
    {
        if (loss == LogLoss.Middle)
        {
            Holes.Add(new LostOffsets(from, to));
            return;
        }

        // After a crash, the log may have been longer than its checkpoint. A cut end has noted how much longer.
        KeepLostEnd(new LostOffsets(from, options.IsDurable || _hasCutEnd ? to : LostOffsets.UnknownEnd));
    }

    // Call it before the truncation, which removes the evidence. No header of these bytes can be trusted, so their size gives the limit.
    private void KeepCutEnd(Segment segment, InvalidEnd end, Segment[] following)
    {
        Segment last = following.Length > 0 ? following[^1] : segment;
        (long first, int bytes) = following.Length > 0 ? (last.BaseOffset, last.Size) : (end.NextOffset, segment.Size - end.Position);
        _hasCutEnd = true;
        KeepLostEnd(new LostOffsets(end.NextOffset, first + (bytes / RecordBatch.HeaderSize) + 1, IsCertain: false));
    }

    private void KeepLostEnd(LostOffsets lost)
    {
        if (!Config.KeepsLostEnds || LostEnds.Contains(lost))
        {
            return;
        }

        // An earlier loss must stay before the records that will follow this one.
        LostEnds = [.. LostEnds.Select(earlier => earlier with { From = Math.Min(earlier.From, lost.From) }), lost];
        WriteUnlessFull(() => LostEndsFile.Write(context.Storage, folder, LostEnds));
    }
}
