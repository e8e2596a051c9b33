using Compat.Brokers.Tests.Transport;
using Compat.Coordination.Shares.Delivery;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Sharing.Model;

/// <summary>A record of the queue.</summary>
internal readonly record struct Job(int Partition, long Offset);

/// <summary>A worker with one share session. The session stays open when the worker leaves its group.</summary>
internal sealed class QueueWorker(SocketClient client, string queue, Uuid topicId, string memberId) : IDisposable
{
    private const short Version = 2;
    private const sbyte RecordLimit = 1;

    private int[] _partitions = [];
    private int _epoch;

    public string MemberId => memberId;

    /// <summary>The records that it has received and not acknowledged.</summary>
    public HashSet<Job> Held { get; } = [];

    public async Task<List<Job>> FetchAsync(int[] partitions, int maxRecords, int maxWaitMs)
    {
        var request = new ShareFetchRequest
        {
            GroupId = queue,
            MemberId = memberId,
            ShareSessionEpoch = _epoch++,
            MaxWaitMs = maxWaitMs,
            MinBytes = 1,
            MaxRecords = maxRecords,
            BatchSize = maxRecords,
            ShareAcquireMode = RecordLimit,
            Topics = [new() { TopicId = topicId, Partitions = [.. partitions.Except(_partitions).Select(index => new ShareFetchRequest.FetchPartition { PartitionIndex = index })] }],
            ForgottenTopicsData = [new() { TopicId = topicId, Partitions = [.. _partitions.Except(partitions)] }],
        };
        _partitions = partitions;
        ShareFetchResponse response = await client.AskAsync<ShareFetchRequest, ShareFetchResponse>(request, Version);
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        List<Job> jobs =
        [
            .. from partition in response.Responses.SelectMany(topic => topic.Partitions)
               from acquired in partition.AcquiredRecords
               from offset in Enumerable.Sequence(acquired.FirstOffset, acquired.LastOffset, 1)
               select new Job(partition.PartitionIndex, offset),
        ];
        Held.UnionWith(jobs);
        return jobs;
    }

    public async Task<ErrorCode> AcknowledgeAsync(Job job, AcknowledgeType type)
    {
        Held.Remove(job);
        var batch = new ShareAcknowledgeRequest.AcknowledgementBatch { FirstOffset = job.Offset, LastOffset = job.Offset, AcknowledgeTypes = [(sbyte)type] };
        var request = new ShareAcknowledgeRequest
        {
            GroupId = queue,
            MemberId = memberId,
            ShareSessionEpoch = _epoch++,
            Topics = [new() { TopicId = topicId, Partitions = [new() { PartitionIndex = job.Partition, AcknowledgementBatches = [batch] }] }],
        };
        ShareAcknowledgeResponse response = await client.AskAsync<ShareAcknowledgeRequest, ShareAcknowledgeResponse>(request, Version);
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        return response.Responses[0].Partitions[0].ErrorCode;
    }

    public void Dispose() => client.Dispose();
}
