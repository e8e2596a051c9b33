using System.Net;
using Compat.Brokers.Fetching;
using Compat.Brokers.Handlers;
using Compat.Brokers.Requests;
using Compat.Brokers.Tests.Data;
using Compat.Brokers.Transport;
using Compat.Log.Timing;
using Compat.Platform.Processes;
using Compat.Replication.Partitions;
using Compat.Replication.Throttling;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Fetching;

/// <summary>A consumer or follower with a fetch session. Its waiting fetch continues on the thread that ends its burst.</summary>
internal sealed class ModelClient(DataFixture fixture, DeadlineQueue deadlines, int replicaId = -1, ReplicationThrottle? throttle = null)
{
    public const int MaxBytes = 1_000_000;

    private const short Version = 17;

    private readonly Dictionary<Uuid, FetchRequest.FetchPartition> _positions = [];
    private readonly HashSet<Uuid> _changed = [];
    private (Task<FetchResponse?> Response, RequestContext Context)? _pending;
    private int _epoch;

    public BurstWork Burst { get; } = new();

    public ConnectionInfo Connection { get; private set; } = Connect(1);

    public int SessionId { get; private set; }

    public sbyte Isolation { get; set; }

    public string Rack { get; set; } = "";

    public object? Grant { get; set; }

    public bool IsWaiting => _pending is not null;

    public void Reconnect() => Connection = Connect(Connection.Id + 1);

    public void Seek(Partition partition, long offset)
    {
        _positions[partition.TopicId] = new()
        {
            FetchOffset = offset,
            CurrentLeaderEpoch = partition.LeaderEpoch,
            LogStartOffset = partition.Log.LogStartOffset,
            PartitionMaxBytes = MaxBytes,
        };
        _changed.Add(partition.TopicId);
    }

    public void Forget(Uuid topicId)
    {
        _positions.Remove(topicId);
        _changed.Add(topicId);
    }

    public void Send(int maxWaitMs = 0, int minBytes = 1, int maxBytes = MaxBytes)
    {
        var request = new FetchRequest
        {
            SessionId = SessionId,
            SessionEpoch = _epoch,
            MaxWaitMs = maxWaitMs,
            MinBytes = minBytes,
            MaxBytes = maxBytes,
            IsolationLevel = Isolation,
            RackId = Rack,
            ReplicaState = new() { ReplicaId = replicaId, ReplicaEpoch = fixture.Lookup.Image.Cluster.TryGetBroker(replicaId, out var broker) ? broker.Epoch : -1 },
        };
        foreach (Uuid topicId in _epoch == 0 ? [.. _positions.Keys] : _changed)
        {
            if (_positions.TryGetValue(topicId, out FetchRequest.FetchPartition? position))
            {
                request.Topics.Add(new() { TopicId = topicId, Partitions = [position] });
            }
            else
            {
                request.ForgottenTopicsData.Add(new() { TopicId = topicId, Partitions = [0] });
            }
        }

        _changed.Clear();
        var context = new RequestContext(Connection, ApiKey.Fetch, Version, 1, "model") { Grant = Grant, ReceivedAt = fixture.Time.GetTimestamp() };
        var handler = new FetchHandler(fixture.Lookup, new PreferredReplicas(() => fixture.Lookup.Image.Cluster), fixture.Sessions, deadlines, Burst, MaxBytes, throttle);
        _pending = (handler.HandleAsync(request, context).AsTask(), context);
    }

    /// <summary>Applies and describes the response; null if there is none yet.</summary>
    public string? Receive()
    {
        if (_pending is not ({ IsCompleted: true } task, var context))
        {
            return null;
        }

        _pending = null;
        using IDisposable? records = context.Resources;
        FetchResponse response = task.GetAwaiter().GetResult()!;
        if (response.ErrorCode != ErrorCode.None)
        {
            _epoch = 0;
            return response.ErrorCode.ToString();
        }

        SessionId = response.SessionId;
        _epoch = SessionId == 0 ? 0 : _epoch + 1;
        return $"[{string.Join(", ", response.Responses.Select(topic => Apply(topic.TopicId, topic.Partitions.Single())))}]";
    }

    private static ConnectionInfo Connect(long id) => new(id, "PLAINTEXT", new IPEndPoint(IPAddress.Loopback, 1), new IPEndPoint(IPAddress.Loopback, 1));

    private string Apply(Uuid topicId, FetchResponse.PartitionData data)
    {
        if (!fixture.Registry.TryGet(topicId, 0, out Partition? partition)
            || data.ErrorCode is ErrorCode.NotLeaderOrFollower or ErrorCode.KafkaStorageError || data.PreferredReadReplica >= 0)
        {
            Forget(topicId);
        }
        else if (data.ErrorCode != ErrorCode.None)
        {
            Seek(partition, partition.HighWatermark);
        }
        else if (data.Records.Size > 0 && _positions.TryGetValue(topicId, out FetchRequest.FetchPartition? position))
        {
            Seek(partition, position.FetchOffset + 1);
        }

        return $"{topicId} {data.ErrorCode} bytes={data.Records.Size} start={data.LogStartOffset} stable={data.LastStableOffset} high={data.HighWatermark} "
            + $"aborted={data.AbortedTransactions?.Count} preferred={data.PreferredReadReplica} leader={data.CurrentLeader.LeaderId}";
    }
}
