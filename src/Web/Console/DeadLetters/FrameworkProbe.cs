using System.Collections.Concurrent;
using Compat.Log;
using Compat.Operations.Redrive;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records.Scanning;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Web.Console.DeadLetters;

/// <summary>
/// Tells the menu whether <see cref="FrameworkTopics"/> has anything to find. It is cheap enough for a poll, because each broker
/// reads the first record of a topic once, from its own log. A fetch would also count as a client's request.
/// </summary>
internal sealed class FrameworkProbe
{
    /// <summary>The route by which brokers ask each other.</summary>
    public const string PartRoute = "parts/dead-letters";

    /// <summary>The most batches that one request reads. The next one continues.</summary>
    private const int MaxReads = 50;

    private const int MaxRemembered = 4 * FrameworkTopics.MaxTopics;

    private readonly ConcurrentDictionary<(Uuid Topic, int Partition, long Offset), bool> _isDeadLetter = new();

    public static async Task ReplyAsync(ConsoleCall call)
    {
        BrokerReply[] replies = await call.AskAllAsync(PartRoute);
        bool isFound = replies.Any(reply => reply.IsSuccess && reply.Read(DeadLetterJson.Default.ProbeReply).Found);
        await call.ReplyAsync(new ProbeReply(isFound), DeadLetterJson.Default.ProbeReply);
    }

    public Task AnswerPartAsync(ConsoleCall call) => call.ReplyAsync(new ProbeReply(Find(call)), DeadLetterJson.Default.ProbeReply);

    /// <summary>The first partition with records among those that this broker leads.</summary>
    private static PartitionLog? FindFilledLog(ConsoleCall call, TopicImage topic)
    {
        for (int index = 0; index < topic.Partitions.Length; index++)
        {
            if (call.Host.Partitions.TryGet(topic.Id, index, out Partition? partition)
                && partition.IsLeader
                && partition.Log.LogStartOffset < partition.Log.LogEndOffset)
            {
                return partition.Log;
            }
        }

        return null;
    }

    private static bool IsDeadLetter(PartitionLog log, long offset)
    {
        try
        {
            using LogReadResult read = log.Read(offset, maxBytes: 1, FetchIsolation.LogEnd, minOneBatch: true);
            if (read.ErrorCode != ErrorCode.None || BatchBuffer.HeaderOf(read) is not { } header)
            {
                return false;
            }

            byte[] bytes = new byte[header.SizeInBytes];
            read.Records.Source!.Read(0, bytes);
            foreach (Record record in new RecordBatch(bytes).Records(log.Config.MaxDecompressedMessageBytes))
            {
                if (record.Offset >= offset)
                {
                    return LetterFormat.Of(StoredRecord.Of(record)) is not null;
                }
            }

            return false;
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or WireFormatException)
        {
            // The page's own search reports the topics that it cannot examine.
            return false;
        }
    }

    private bool Find(ConsoleCall call)
    {
        if (_isDeadLetter.Count > MaxRemembered)
        {
            _isDeadLetter.Clear();
        }

        int reads = 0;
        foreach (TopicImage topic in FrameworkTopics.CandidatesOf(call).Take(FrameworkTopics.MaxTopics))
        {
            if (FindFilledLog(call, topic) is not { } log)
            {
                continue;
            }

            (Uuid Topic, int Partition, long Offset) first = (topic.Id, log.TopicPartition.Partition, log.LogStartOffset);
            if (!_isDeadLetter.TryGetValue(first, out bool isDeadLetter) && reads < MaxReads)
            {
                reads++;
                isDeadLetter = IsDeadLetter(log, first.Offset);
                _isDeadLetter[first] = isDeadLetter;
            }

            if (isDeadLetter)
            {
                return true;
            }
        }

        return false;
    }
}
