using Compat.Log;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Brokers.Fetching;

/// <summary>Reads a partition for Fetch v0 to v3, whose clients know only messages of magic 0 or 1.</summary>
internal static class LegacyFetch
{
    public const short FirstWithBatches = 4;

    private const short FirstWithTimestamps = 2;
    private const short FirstWithSoftLimits = 3;

    /// <summary>Reads past markers and compacted records, because these clients advance only when they get a message.</summary>
    /// <param name="log">The partition's log.</param>
    /// <param name="plan">The request.</param>
    /// <param name="target">The partition's part of it.</param>
    /// <param name="left">The bytes that the response still has room for.</param>
    /// <param name="isFirst">Whether the response has no records yet.</param>
    public static LogReadResult Read(PartitionLog log, FetchPlan plan, FetchTarget target, int left, bool isFirst)
    {
        byte magic = plan.ApiVersion >= FirstWithTimestamps ? (byte)1 : (byte)0;
        int partitionBytes = Math.Max(target.MaxBytes, 0);
        int maxBytes = Math.Min(partitionBytes, left);
        long offset = target.FetchOffset;
        bool isSuspected = false;
        while (true)
        {
            // The first messages of a batch may fit even if the batch does not.
            LogReadResult read = log.Read(offset, maxBytes, plan.Isolation, minOneBatch: isFirst || maxBytes > 0);
            if (read.Records.Source is not { } batches)
            {
                return read;
            }

            int maxFirstBytes = LimitOfOversizedMessage(plan.ApiVersion, batches.Size, partitionBytes, left, isFirst);
            var messages = new DownConvertedRecords(batches, offset, magic);
            ErrorCode error = Measure(messages, maxBytes, maxFirstBytes);
            if (messages.Size > 0)
            {
                return read with { Records = new RecordsPayload(messages) };
            }

            messages.Dispose();
            if (error == ErrorCode.CorruptMessage && !isSuspected)
            {
                // The batch may have changed since it was written or verified. The log then verifies it again, and chooses the error.
                log.Damage.Suspect(offset);
                isSuspected = true;
                continue;
            }

            if (error != ErrorCode.None || messages.FirstMessageBytes > 0 || messages.NextOffset <= offset)
            {
                return read with { ErrorCode = error, Records = RecordsPayload.Empty };
            }

            offset = messages.NextOffset;
        }
    }

    // Before v3, a lone incomplete message tells the client to raise its partition limit (KIP-74). No other limit may cause that signal.
    private static int LimitOfOversizedMessage(short version, int storedBytes, int partitionBytes, int left, bool isFirst)
    {
        if (version >= FirstWithSoftLimits)
        {
            return isFirst ? int.MaxValue : 0;
        }

        if (!isFirst && partitionBytes > left)
        {
            return 0;
        }

        // Kafka keeps the compression, so a limit that fits the stored batch must not block the client.
        return storedBytes <= partitionBytes ? int.MaxValue : partitionBytes;
    }

    private static ErrorCode Measure(DownConvertedRecords messages, int maxBytes, int maxFirstBytes)
    {
        try
        {
            return messages.Measure(maxBytes, maxFirstBytes);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or UnauthorizedAccessException)
        {
            return ErrorCode.KafkaStorageError;
        }
    }
}
