using System.Buffers.Text;
using Compat.Load.Growth;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Load.Ageing;

/// <summary>A member of a share group that reads a topic of one partition.</summary>
internal sealed class QueueWorker(RoutingClient client, string group, MetadataResponse.MetadataResponseTopic topic)
{
    private const sbyte Accept = 1;
    private const int FinalEpoch = -1;

    private readonly string _member = Base64Url.EncodeToString(Guid.NewGuid().ToByteArray());
    private int _sessionEpoch;

    /// <summary>Joins, writes some jobs, accepts them one by one, and leaves.</summary>
    public async Task RunAsync(int jobs)
    {
        var first = await ProduceAsync(jobs);
        if (first == 0)
        {
            // A setting for the start would outlive the group.
            var start = new AlterShareGroupOffsetsRequest { GroupId = group, Topics = [new() { TopicName = topic.Name!, Partitions = [new()] }] };
            await client.RepeatAsync(start, response => response.Responses is [var altered] ? altered.Partitions[0].ErrorCode : response.ErrorCode);
        }

        var join = new ShareGroupHeartbeatRequest { GroupId = group, MemberId = _member, SubscribedTopicNames = [topic.Name!] };
        await client.RepeatAsync(join, response => response.ErrorCode);
        await client.RetryAsync("a share fetch", () => AcquireAsync(jobs));
        for (var job = 0; job < jobs; job++)
        {
            await AcceptAsync(first + job, job == jobs - 1 ? FinalEpoch : _sessionEpoch + job);
        }

        await client.RepeatAsync(new ShareGroupHeartbeatRequest { GroupId = group, MemberId = _member, MemberEpoch = FinalEpoch }, response => response.ErrorCode);
    }

    /// <summary>Checks that the coordinator knows of the accepted jobs.</summary>
    public async Task VerifyAsync(long accepted)
    {
        var request = new DescribeShareGroupOffsetsRequest { Groups = [new() { GroupId = group, Topics = [new() { TopicName = topic.Name!, Partitions = [0] }] }] };
        var described = await client.RepeatAsync(
            request, response => response.Groups[0].Topics is [var found] ? found.Partitions[0].ErrorCode : response.Groups[0].ErrorCode);

        // The stored start offset may precede the last acknowledgement.
        var start = described.Groups[0].Topics[0].Partitions[0].StartOffset;
        if (start < accepted - 1 || start > accepted)
        {
            throw new IOException($"the share group {group} starts at {start} after a restart, but has accepted {accepted} jobs");
        }
    }

    private async Task<long> ProduceAsync(int jobs)
    {
        using var batch = new RecordBatchBuilder();
        for (var job = 0; job < jobs; job++)
        {
            batch.Append(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), null, "job"u8.ToArray());
        }

        var request = new ProduceRequest
        {
            Acks = -1,
            TimeoutMs = RoutingClient.TimeoutMs,
            TopicData = [new() { Name = topic.Name!, TopicId = topic.TopicId, PartitionData = [new() { Records = batch.Build() }] }],
        };
        var produced = await client.RepeatAsync(request, response => response.Responses[0].PartitionResponses[0].ErrorCode);
        return produced.Responses[0].PartitionResponses[0].BaseOffset;
    }

    private async Task<ErrorCode> AcquireAsync(int jobs)
    {
        var response = await client.SendAsync(new ShareFetchRequest
        {
            GroupId = group,
            MemberId = _member,
            ShareSessionEpoch = _sessionEpoch,
            MaxWaitMs = 500,
            MinBytes = 1,
            MaxRecords = jobs,
            BatchSize = jobs,
            Topics = [new() { TopicId = topic.TopicId, Partitions = [new()] }],
        });
        _sessionEpoch++;
        RoutingClient.Check(response.ErrorCode, "a share fetch");
        return response.Responses is [{ Partitions: [{ AcquiredRecords.Count: > 0 }] }] ? ErrorCode.None : ErrorCode.RequestTimedOut;
    }

    private async Task AcceptAsync(long offset, int sessionEpoch)
    {
        var accepted = new ShareAcknowledgeRequest.AcknowledgementBatch { FirstOffset = offset, LastOffset = offset, AcknowledgeTypes = [Accept] };
        var response = await client.SendAsync(new ShareAcknowledgeRequest
        {
            GroupId = group,
            MemberId = _member,
            ShareSessionEpoch = sessionEpoch,
            Topics = [new() { TopicId = topic.TopicId, Partitions = [new() { AcknowledgementBatches = [accepted] }] }],
        });
        RoutingClient.Check(response.ErrorCode, "an acknowledgement");
        RoutingClient.Check(response.Responses[0].Partitions[0].ErrorCode, "an acknowledgement");
    }
}
