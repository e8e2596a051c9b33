using Compat.Wire.Records;

namespace Compat.Log.Cleaning;

/// <summary>The last record or marker in a log that a producer's state depends on.</summary>
/// <param name="Offset">The last offset of its last data batch; -1 if the log has only a marker for its epoch.</param>
/// <param name="Epoch">Its epoch.</param>
/// <param name="CommittedSequence">The last sequence number below the high watermark, if the last batch is not committed.</param>
internal readonly record struct LastRecord(long Offset, short Epoch, int CommittedSequence = RecordBatch.NoSequence);
