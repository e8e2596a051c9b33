using System.Buffers;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Client.Reading;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Pulling;

/// <summary>Fetches for the partitions in turn, one request at a time, so the limits are exact and each partition gets its share.</summary>
internal sealed class SliceReader(KafkaClient client, PullLimits limits, string rack, CancellationToken cancellation)
{
    // Later versions name topics by id only.
    private const short LastWithTopicNames = 12;

    private readonly ArrayBufferWriter<byte> _buffer = new();

    public async Task ReadAsync(List<PartitionCopy> copies, PullReport report)
    {
        await using var channel = new LongPollChannel(client);
        List<PartitionCopy> open = copies.FindAll(copy => !copy.IsDone);
        for (int total = open.Count; open.Count > 0; open.RemoveAll(copy => copy.IsDone))
        {
            List<PartitionCopy> round = open.FindAll(copy => copy.MustBeWhole) is [_, ..] first ? first : open;
            int left = open.Count;
            foreach (PartitionCopy copy in round)
            {
                report.Stage = $"{total - left} of {total} partitions done";
                if (limits.Read >= limits.MaxBytes)
                {
                    copy.CutShort();
                }
                else
                {
                    await client.RetryAsync(() => FetchAsync(channel, copy, limits.FetchBytes(round.Count)), cancellation);
                }

                left -= copy.IsDone ? 1 : 0;
                if (copy is { MustBeWhole: true, IsCutShort: true })
                {
                    throw new ToolException($"the topic {copy.Slice.Partition.Topic} is larger than --max-bytes; raise that, or use --schemas URL");
                }
            }
        }
    }

    private async Task<bool> FetchAsync(LongPollChannel channel, PartitionCopy copy, int maxBytes)
    {
        TopicPartition partition = copy.Slice.Partition;
        var request = new FetchRequest
        {
            MaxWaitMs = 500,
            MinBytes = 1,
            MaxBytes = maxBytes,
            IsolationLevel = 1,
            RackId = copy.HasReplicaFailed ? "" : rack,
            Topics = [new() { Topic = partition.Topic, Partitions = [new() { Partition = partition.Partition, FetchOffset = copy.Position, PartitionMaxBytes = maxBytes }] }],
        };
        Destination broker = copy.Replica >= 0 ? new Destination.Broker(copy.Replica) : new Destination.Leader(partition);
        double sentAt = limits.Seconds;
        try
        {
            using PeerResult<FetchResponse> answer = await channel.SendAsync(broker, client.Request(request, maxVersion: LastWithTopicNames), cancellation);
            FetchResponse response = answer.Response;
            KafkaException.ThrowIfError(response.ErrorCode, partition.ToString());
            FetchResponse.PartitionData? data = response.Responses is [{ Partitions: [var only] }] ? only : null;
            if (data is { ErrorCode: ErrorCode.OffsetOutOfRange } && copy.Replica < 0)
            {
                // Retention has passed the position meanwhile.
                long start = await client.ListOffsetAsync(partition, OffsetRequests.Earliest, cancellation: cancellation);
                copy.SkipTo(start > copy.Position ? start : throw KafkaException.Of(partition, data.ErrorCode, $"the log no longer has offset {copy.Position}; pull again"));
            }
            else if (!Accept(copy, data) && response.ThrottleTimeMs == 0)
            {
                throw KafkaException.Of(partition, ErrorCode.OffsetNotAvailable, $"the broker sends no records at offset {copy.Position}");
            }

            TimeSpan pause = limits.PauseAfter(data?.Records.Memory.Length ?? 0, sentAt), throttle = TimeSpan.FromMilliseconds(response.ThrottleTimeMs);
            await Task.Delay(pause > throttle ? pause : throttle, client.Time, cancellation);
            return true;
        }
        catch (KafkaException) when (copy.Replica >= 0)
        {
            (copy.Replica, copy.HasReplicaFailed) = (-1, true);
            return true;
        }
        catch (KafkaException)
        {
            client.Metadata.Invalidate(partition.Topic);
            throw;
        }
        catch (WireFormatException e)
        {
            throw new ToolException($"{partition}: the records from offset {copy.Position} on cannot be read. Formats before Kafka 0.11 are not supported. {e.Message}");
        }
    }

    /// <summary>False if the response brings no progress.</summary>
    private bool Accept(PartitionCopy copy, FetchResponse.PartitionData? data)
    {
        if (data is null)
        {
            return false;
        }

        KafkaException.ThrowIfError(data.ErrorCode, copy.Slice.Partition.ToString());
        var fetched = new FetchedRecords(copy.Slice.Partition, copy.Position, data);
        bool hasRecords = fetched.NextOffset > copy.Position, isRedirected = data.PreferredReadReplica >= 0 && copy is { Replica: < 0, HasReplicaFailed: false };
        copy.Replica = isRedirected ? data.PreferredReadReplica : copy.Replica;
        copy.Accept(fetched, _buffer);
        return hasRecords || isRedirected;
    }
}
