using Compat.Log.Configuration;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log.Validation;

/// <summary>
/// Validates a leader's append and applies the topic's settings: recompression and the log append time. It runs before the log's lock is
/// taken and offsets are assigned.
/// </summary>
internal struct AppendValidator(LogConfig config, long nowMs, AppendOrigin origin, int leaderEpoch)
{
    /// <summary>The batches to append: the given ones, or a recompressed one.</summary>
    public Memory<byte> Batches { get; private set; }

    /// <summary>The time that was set in the batches, ms, or -1 when they keep their own.</summary>
    public readonly long LogAppendTimeMs =>
        config.MessageTimestampType == TimestampType.LogAppendTime && origin != AppendOrigin.RaftLeader
            ? nowMs
            : RecordBatch.NoTimestamp;

    /// <summary>Runs all checks that need no log state; null if the batches are valid.</summary>
    public AppendProblem? Validate(Memory<byte> batches)
    {
        Batches = batches;
        if (batches.IsEmpty)
        {
            return new AppendProblem(ErrorCode.InvalidRecord, "There is no record batch.");
        }

        return origin switch
        {
            AppendOrigin.Client => ValidateFromClient(batches),
            AppendOrigin.RaftLeader => ValidateFromRaftLeader(batches),
            _ => ValidateFromCoordinator(batches),
        };
    }

    private AppendProblem? ValidateFromClient(Memory<byte> batch)
    {
        RecordBatchVerdict verdict = RecordBatchValidator.Validate(batch, TopicRules.ForClients(config), nowMs);
        if (verdict.ErrorCode != ErrorCode.None)
        {
            return ProblemOf(verdict);
        }

        if (RecordBatch.TryReadSize(batch.Span, out int size) && size != batch.Length)
        {
            return new AppendProblem(ErrorCode.InvalidRecord, "A request must have exactly one record batch per partition.");
        }

        Batches = verdict.Batch;
        return null;
    }

    private readonly AppendProblem? ValidateFromCoordinator(Memory<byte> batches)
    {
        RecordBatchRules rules = TopicRules.ForCoordinators(config);
        while (!batches.IsEmpty)
        {
            RecordBatchVerdict verdict = RecordBatchValidator.Validate(batches, rules, nowMs);
            if (verdict.ErrorCode != ErrorCode.None)
            {
                return ProblemOf(verdict);
            }

            batches = batches[verdict.Batch.Length..];
        }

        return null;
    }

    // The quorum has just built these batches and set their offsets and timestamps, so only their framing and epochs are checked.
    private readonly AppendProblem? ValidateFromRaftLeader(Memory<byte> batches)
    {
        try
        {
            while (!batches.IsEmpty)
            {
                RecordBatch batch = new(batches);
                if (batch.PartitionLeaderEpoch != leaderEpoch)
                {
                    return new AppendProblem(
                        ErrorCode.InvalidRecord, $"A batch has epoch {batch.PartitionLeaderEpoch}, but the leader epoch is {leaderEpoch}.");
                }

                batches = batches[batch.SizeInBytes..];
            }

            return null;
        }
        catch (WireFormatException exception)
        {
            return new AppendProblem(ErrorCode.CorruptMessage, exception.Message);
        }
    }

    private static AppendProblem ProblemOf(in RecordBatchVerdict verdict) =>
        new(verdict.ErrorCode, verdict.ErrorMessage ?? ErrorCodes.Message(verdict.ErrorCode), verdict.RecordErrors);
}
