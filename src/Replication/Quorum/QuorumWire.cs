using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum.Core;
using Compat.Wire;
using Compat.Wire.Messages;
using Asked = (Compat.Replication.Quorum.Core.QuorumReply? Answer, Compat.Replication.Quorum.Core.RequestFailure Failure, System.IDisposable? Frame);

namespace Compat.Replication.Quorum;

/// <summary>Converts the core's messages to and from Kafka's, in every version. This part sends requests, and QuorumWire.Serving.cs serves them.</summary>
internal sealed partial class QuorumWire(string? clusterId)
{
    /// <summary>The first version of Vote with PreVote (KIP-996).</summary>
    private const short FirstVoteWithPreVote = 2;

    /// <summary>Fetch has epochs, divergence and leaders since KIP-595.</summary>
    private const short FirstFetchOfQuorum = 12;

    /// <summary>Fetch names the replica in a field of its own since KIP-903.</summary>
    private const short FirstFetchWithReplicaState = 15;

    /// <summary>The first version of AddRaftVoter that can ask for a response before the commit.</summary>
    private const short FirstAddVoterAnsweredAtOnce = 1;

    /// <summary>The first version of ApiVersions that names the intended node (KIP-1242).</summary>
    private const short FirstApiVersionsWithNode = 5;

    /// <summary>Sends a request to another node. The response's frame stays in use until it is disposed.</summary>
    public async ValueTask<Asked> AskAsync(IPeerConnection connection, QuorumRequest request, TimeSpan timeout) => request switch
    {
        Core.VoteRequest vote => Read(
            await connection.SendAsync(PeerRequest.From(ApiKey.Vote, vote.IsPreVote ? FirstVoteWithPreVote : (short)0, timeout, _ => Write(vote))).ConfigureAwait(false), ReadVote),
        BeginEpochRequest begin => Read(
            await connection.SendAsync(PeerRequest.From(ApiKey.BeginQuorumEpoch, 0, timeout, _ => Write(begin))).ConfigureAwait(false), ReadBegin),
        EndEpochRequest end => Read(
            await connection.SendAsync(PeerRequest.From(ApiKey.EndQuorumEpoch, 0, timeout, _ => Write(end))).ConfigureAwait(false), ReadEnd),
        FetchLogRequest fetch => Read(
            await connection.SendAsync(PeerRequest.From(ApiKey.Fetch, FirstFetchOfQuorum, timeout, version => Write(fetch, version))).ConfigureAwait(false), ReadFetch),
        Core.FetchSnapshotRequest piece => Read(
            await connection.SendAsync(PeerRequest.From(ApiKey.FetchSnapshot, 0, timeout, _ => Write(piece))).ConfigureAwait(false), ReadSnapshot),
        UpdateVoterRequest update => Read(await connection.SendAsync(PeerRequest.Of(Write(update), timeout)).ConfigureAwait(false), ReadUpdate),
        AddVoterRequest add => Read(
            await connection.SendAsync(PeerRequest.From(ApiKey.AddRaftVoter, 0, timeout, version => Write(add, timeout, version))).ConfigureAwait(false),
            response => new ChangeVotersReply(response.ErrorCode, response.ErrorMessage)),
        RemoveVoterRequest remove => Read(
            await connection.SendAsync(PeerRequest.Of(Write(remove), timeout)).ConfigureAwait(false),
            response => new ChangeVotersReply(response.ErrorCode, response.ErrorMessage)),
        ProbeVoterRequest probe => Read(
            await connection.SendAsync(PeerRequest.From(ApiKey.ApiVersions, 0, timeout, version => Write(probe, version))).ConfigureAwait(false), ReadVersions),
        _ => throw new ArgumentException($"{request.GetType().Name} is not a quorum request.", nameof(request)),
    };

    private static Asked Read<TResponse>(PeerResult<TResponse> answer, Func<TResponse, QuorumReply?> read)
        where TResponse : class, IWireMessage<TResponse>
    {
        if (answer.IsAnswered)
        {
            return (read(answer.Response), RequestFailure.TimedOut, answer);
        }
        RequestFailure failure = answer.Failure switch
        {
            PeerFailure.Unreachable or PeerFailure.Disconnected or PeerFailure.Closed => RequestFailure.Broken,
            PeerFailure.UnsupportedVersion => RequestFailure.Unsupported,
            _ => RequestFailure.TimedOut,
        };
        return (null, failure, null);
    }

    private Wire.Messages.VoteRequest Write(Core.VoteRequest vote) => new()
    {
        ClusterId = clusterId,
        VoterId = vote.Voter.Id,
        Topics =
        [
            new()
            {
                TopicName = TopicName.ClusterMetadata,
                Partitions =
                [
                    new()
                    {
                        ReplicaEpoch = vote.Epoch,
                        ReplicaId = vote.Candidate.Id,
                        ReplicaDirectoryId = vote.Candidate.DirectoryId,
                        VoterDirectoryId = vote.Voter.DirectoryId,
                        LastOffsetEpoch = vote.LogEnd.Epoch,
                        LastOffset = vote.LogEnd.Offset,
                        PreVote = vote.IsPreVote,
                    },
                ],
            },
        ],
    };

    private BeginQuorumEpochRequest Write(BeginEpochRequest begin) => new()
    {
        ClusterId = clusterId,
        VoterId = begin.Voter.Id,
        Topics =
        [
            new()
            {
                TopicName = TopicName.ClusterMetadata,
                Partitions = [new() { VoterDirectoryId = begin.Voter.DirectoryId, LeaderId = begin.LeaderId, LeaderEpoch = begin.Epoch }],
            },
        ],
        LeaderEndpoints = [.. begin.LeaderEndpoints.Select(each => new BeginQuorumEpochRequest.LeaderEndpoint { Name = each.ListenerName, Host = each.Host, Port = (ushort)each.Port })],
    };

    private EndQuorumEpochRequest Write(EndEpochRequest end) => new()
    {
        ClusterId = clusterId,
        Topics =
        [
            new()
            {
                TopicName = TopicName.ClusterMetadata,
                Partitions =
                [
                    new()
                    {
                        LeaderId = end.LeaderId,
                        LeaderEpoch = end.Epoch,
                        PreferredSuccessors = [.. end.Successors.Select(each => each.Id)],
                        PreferredCandidates = [.. end.Successors.Select(each => new EndQuorumEpochRequest.ReplicaInfo { CandidateId = each.Id, CandidateDirectoryId = each.DirectoryId })],
                    },
                ],
            },
        ],
        LeaderEndpoints = [.. end.LeaderEndpoints.Select(each => new EndQuorumEpochRequest.LeaderEndpoint { Name = each.ListenerName, Host = each.Host, Port = (ushort)each.Port })],
    };

    private FetchRequest Write(FetchLogRequest fetch, short version)
    {
        var request = new FetchRequest
        {
            ClusterId = clusterId,
            MaxWaitMs = fetch.MaxWaitMs,
            MinBytes = 0,
            MaxBytes = fetch.MaxBytes,
            Topics =
            [
                new()
                {
                    Topic = TopicName.ClusterMetadata,
                    TopicId = Uuid.One,
                    Partitions =
                    [
                        new()
                        {
                            CurrentLeaderEpoch = fetch.Epoch,
                            FetchOffset = fetch.Offset,
                            LastFetchedEpoch = fetch.LastFetchedEpoch,
                            PartitionMaxBytes = fetch.MaxBytes,
                            ReplicaDirectoryId = fetch.Replica.DirectoryId,
                            HighWatermark = fetch.HighWatermark,
                        },
                    ],
                },
            ],
        };
        if (version < FirstFetchWithReplicaState)
        {
            request.ReplicaId = fetch.Replica.Id;
        }
        else
        {
            request.ReplicaState = new() { ReplicaId = fetch.Replica.Id };
        }
        return request;
    }

    private Wire.Messages.FetchSnapshotRequest Write(Core.FetchSnapshotRequest fetch) => new()
    {
        ClusterId = clusterId,
        ReplicaId = fetch.Replica.Id,
        MaxBytes = fetch.MaxBytes,
        Topics =
        [
            new()
            {
                Name = TopicName.ClusterMetadata,
                Partitions =
                [
                    new()
                    {
                        CurrentLeaderEpoch = fetch.Epoch,
                        SnapshotId = new() { EndOffset = fetch.SnapshotId.Offset, Epoch = fetch.SnapshotId.Epoch },
                        Position = fetch.Position,
                        ReplicaDirectoryId = fetch.Replica.DirectoryId,
                    },
                ],
            },
        ],
    };

    private UpdateRaftVoterRequest Write(UpdateVoterRequest update)
    {
        var request = new UpdateRaftVoterRequest
        {
            ClusterId = clusterId,
            CurrentLeaderEpoch = update.Epoch,
            VoterId = update.Voter.Id,
            VoterDirectoryId = update.Voter.DirectoryId,
            Listeners = [.. update.Endpoints.Select(each => new UpdateRaftVoterRequest.Listener { Name = each.ListenerName, Host = each.Host, Port = (ushort)each.Port })],
        };
        request.KRaftVersionFeature.MinSupportedVersion = update.KRaftVersions.Min;
        request.KRaftVersionFeature.MaxSupportedVersion = update.KRaftVersions.Max;
        return request;
    }

    private AddRaftVoterRequest Write(AddVoterRequest add, TimeSpan timeout, short version) => new()
    {
        ClusterId = clusterId,
        TimeoutMs = (int)timeout.TotalMilliseconds,
        VoterId = add.Voter.Id,
        VoterDirectoryId = add.Voter.DirectoryId,
        Listeners = [.. add.Endpoints.Select(each => new AddRaftVoterRequest.Listener { Name = each.ListenerName, Host = each.Host, Port = (ushort)each.Port })],
        AckWhenCommitted = add.AnswersWhenCommitted || version < FirstAddVoterAnsweredAtOnce,
    };

    private RemoveRaftVoterRequest Write(RemoveVoterRequest remove) =>
        new() { ClusterId = clusterId, VoterId = remove.Voter.Id, VoterDirectoryId = remove.Voter.DirectoryId };

    /// <summary>Names the intended node, so that another one rejects the request. An endpoint such as localhost may lead to the wrong machine.</summary>
    private ApiVersionsRequest Write(ProbeVoterRequest probe, short version)
    {
        bool namesNode = version >= FirstApiVersionsWithNode && clusterId is not null;
        return new ApiVersionsRequest
        {
            ClientSoftwareName = "compat",
            ClientSoftwareVersion = "1",
            ClusterId = namesNode ? clusterId : null,
            NodeId = namesNode ? probe.VoterId : -1,
        };
    }

    // A response without the partition, as after a top-level error, counts as no response.
    private static VoteReply? ReadVote(VoteResponse response) =>
        response.Topics is [{ Partitions: [var partition] }]
            ? new VoteReply(
                partition.ErrorCode,
                new LeaderAndEpoch(partition.LeaderId, partition.LeaderEpoch),
                NodeOf(partition.LeaderId, response.NodeEndpoints.Select(node => new QuorumNode(node.NodeId, node.Host, node.Port))),
                partition.VoteGranted)
            {
                IsDoubtful = partition.IsDoubtful,
                LogEndOffset = partition.LogEndOffset,
                HighWatermark = partition.HighWatermark,
            }
            : null;

    private static BeginEpochReply? ReadBegin(BeginQuorumEpochResponse response) =>
        response.Topics is [{ Partitions: [var partition] }]
            ? new BeginEpochReply(
                partition.ErrorCode,
                new LeaderAndEpoch(partition.LeaderId, partition.LeaderEpoch),
                NodeOf(partition.LeaderId, response.NodeEndpoints.Select(node => new QuorumNode(node.NodeId, node.Host, node.Port))))
            : null;

    private static EndEpochReply? ReadEnd(EndQuorumEpochResponse response) =>
        response.Topics is [{ Partitions: [var partition] }]
            ? new EndEpochReply(
                partition.ErrorCode,
                new LeaderAndEpoch(partition.LeaderId, partition.LeaderEpoch),
                NodeOf(partition.LeaderId, response.NodeEndpoints.Select(node => new QuorumNode(node.NodeId, node.Host, node.Port))))
            : null;

    private static UpdateVoterReply ReadUpdate(UpdateRaftVoterResponse response)
    {
        UpdateRaftVoterResponse.CurrentLeaderData leader = response.CurrentLeader;
        QuorumNode? endpoint = leader.LeaderId >= 0 && leader.Host.Length > 0 ? new QuorumNode(leader.LeaderId, leader.Host, leader.Port) : null;
        return new UpdateVoterReply(response.ErrorCode, new LeaderAndEpoch(leader.LeaderId, leader.LeaderEpoch), endpoint);
    }

    private static ProbeVoterReply ReadVersions(ApiVersionsResponse response)
    {
        ApiVersionsResponse.SupportedFeatureKey? feature = response.SupportedFeatures.Find(each => each.Name == FeatureCatalog.KRaftVersion);
        return new ProbeVoterReply(response.ErrorCode, feature is null ? new VersionRange(0, 0) : new VersionRange(feature.MinVersion, feature.MaxVersion));
    }

    private static FetchLogReply? ReadFetch(FetchResponse response)
    {
        if (response.Responses is not [{ Partitions: [var partition] }])
        {
            return null;
        }
        var leader = new LeaderAndEpoch(partition.CurrentLeader.LeaderId, partition.CurrentLeader.LeaderEpoch);
        return new FetchLogReply(
            partition.ErrorCode,
            leader,
            NodeOf(leader.LeaderId, response.NodeEndpoints.Select(node => new QuorumNode(node.NodeId, node.Host, node.Port))),
            partition.HighWatermark,
            partition.LogStartOffset,
            partition.DivergingEpoch.Epoch >= 0 ? new OffsetAndEpoch(partition.DivergingEpoch.EndOffset, partition.DivergingEpoch.Epoch) : null,
            partition.SnapshotId is { Epoch: >= 0, EndOffset: >= 0 } ? new OffsetAndEpoch(partition.SnapshotId.EndOffset, partition.SnapshotId.Epoch) : null,
            Records: partition.Records.Memory);
    }

    private static FetchSnapshotReply? ReadSnapshot(FetchSnapshotResponse response)
    {
        if (response.Topics is not [{ Partitions: [var partition] }])
        {
            return null;
        }
        var leader = new LeaderAndEpoch(partition.CurrentLeader.LeaderId, partition.CurrentLeader.LeaderEpoch);
        return new FetchSnapshotReply(
            partition.ErrorCode,
            leader,
            NodeOf(leader.LeaderId, response.NodeEndpoints.Select(node => new QuorumNode(node.NodeId, node.Host, node.Port))),
            new OffsetAndEpoch(partition.SnapshotId.EndOffset, partition.SnapshotId.Epoch),
            partition.Size,
            partition.Position,
            Bytes: partition.UnalignedRecords.Memory);
    }

    private static QuorumNode? NodeOf(int leaderId, IEnumerable<QuorumNode> nodes)
    {
        foreach (QuorumNode node in nodes)
        {
            if (node.Id == leaderId && leaderId >= 0)
            {
                return node;
            }
        }
        return null;
    }
}
