using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log;

/// <summary>
/// Decides whether a log may append a batch without knowing the producer's preceding one, which may be deleted or still await its retry.
/// It runs under the log's lock.
/// </summary>
public delegate bool SequenceStartCheck(TopicPartition partition, RecordBatchHeader batch);
