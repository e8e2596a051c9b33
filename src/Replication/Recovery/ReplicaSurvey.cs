using Compat.Client.Peers;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Recovery;

/// <summary>One round of the controller's questions to the active brokers.</summary>
internal sealed class ReplicaSurvey
{
    private readonly Dictionary<ReplicaId, List<LogReport>> _reports = [];
    private readonly HashSet<int> _unsupported = [];
    private readonly SortedDictionary<int, string> _failures = [];
    private readonly Dictionary<(ReplicaId Id, int BrokerId), long> _startOffsets;

    private ReplicaSurvey(Dictionary<(ReplicaId Id, int BrokerId), long> startOffsets)
    {
        _startOffsets = startOffsets;
        Reports = new LogReports(_reports);
    }

    /// <summary>Sends DescribeReplicas to a broker.</summary>
    public delegate ValueTask<PeerResult<DescribeReplicasResponse>> Send(int brokerId, DescribeReplicasRequest request, CancellationToken cancellation);

    public LogReports Reports { get; }

    /// <summary>Asks each active broker about its replicas of some partitions. The replicas in <paramref name="startOffsets"/> first delete the records below theirs.</summary>
    public static async Task<ReplicaSurvey> RunAsync(
        List<LeaderlessPartition> partitions, ClusterImage cluster, Dictionary<(ReplicaId Id, int BrokerId), long> startOffsets, Send send, CancellationToken cancellation)
    {
        var survey = new ReplicaSurvey(startOffsets);
        IEnumerable<IGrouping<int, ReplicaId>> byBroker =
            from partition in partitions
            from replica in partition.State.Replicas
            where cluster.IsActive(replica)
            group partition.Id by replica;
        await Task.WhenAll(byBroker.Select(broker => survey.AskAsync(broker.Key, broker, send, cancellation))).ConfigureAwait(false);
        return survey;
    }

    /// <summary>Whether a broker does not know the request, as Apache Kafka and releases up to 0.9.0.</summary>
    public bool CannotAnswer(int brokerId) => _unsupported.Contains(brokerId);

    /// <summary>Whether a broker has not answered, although it is active and may know the request.</summary>
    public bool HasFailed(int brokerId) => _failures.ContainsKey(brokerId);

    /// <summary>Why the requests to some brokers have failed; empty if none has.</summary>
    public IEnumerable<string> DescribeFailures(IReadOnlyCollection<int> brokerIds) =>
        from failure in _failures
        where brokerIds.Contains(failure.Key)
        group failure.Key by failure.Value into alike
        select $"the controller cannot ask broker {string.Join(" or ", alike)} for its log: {alike.Key}";

    private async Task AskAsync(int brokerId, IEnumerable<ReplicaId> replicas, Send send, CancellationToken cancellation)
    {
        foreach (ReplicaId[] chunk in replicas.Chunk(ReplicaReporter.MaxPerRequest))
        {
            var request = new DescribeReplicasRequest();
            request.Partitions.AddRange(chunk.Select(id => new DescribeReplicasRequest.ReplicaId
            {
                Topic = id.TopicId,
                Partition = id.Partition,
                StartOffset = _startOffsets.GetValueOrDefault((id, brokerId)),
            }));
            using PeerResult<DescribeReplicasResponse> answer = await send(brokerId, request, cancellation).ConfigureAwait(false);
            lock (_reports)
            {
                if (answer.Failure == PeerFailure.UnsupportedVersion)
                {
                    _unsupported.Add(brokerId);
                    return;
                }

                if (!answer.IsAnswered || answer.Response.ErrorCode != ErrorCode.None)
                {
                    _failures[brokerId] = answer.Reason ?? $"it returned {answer.Response.ErrorCode}";
                    return;
                }

                Add(brokerId, chunk, answer.Response);
            }
        }
    }

    private void Add(int brokerId, ReplicaId[] asked, DescribeReplicasResponse response)
    {
        foreach ((ReplicaId id, DescribeReplicasResponse.ReplicaLog log) in asked.Zip(response.Replicas))
        {
            if (log.ErrorCode == ErrorCode.None)
            {
                _reports.TryAdd(id, []);
                _reports[id].Add(new LogReport(brokerId, response.BrokerEpoch, log));
            }
        }
    }
}
