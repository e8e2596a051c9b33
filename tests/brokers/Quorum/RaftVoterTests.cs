using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Compat.Brokers.Tests.Coverage;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Quorum;

/// <summary>AddRaftVoter, RemoveRaftVoter and UpdateRaftVoter on a quorum of one that a second controller follows (KIP-853).</summary>
[Trait("Needs", "Time")]
public sealed class RaftVoterTests : IAsyncDisposable
{
    private const string NoVoters = "controller.quorum.voters=";
    private readonly QuorumCluster _cluster = new(voters: 1, NoVoters);

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [EveryVersion(ApiKey.AddRaftVoter)]
    public async Task A_controller_that_follows_the_quorum_is_added_by_any_broker(short version)
    {
        using SocketClient client = await StartAsync();

        AddRaftVoterRequest request = Add(id: 2);
        request.ClusterId = "another";
        AddRaftVoterResponse refused = await AddAsync(client, request, version);
        Assert.Equal(
            (ErrorCode.InconsistentClusterId, $"The given id \"another\" doesn't match the cluster id \"{_cluster.Running[1].ClusterId}\""),
            (refused.ErrorCode, refused.ErrorMessage));

        AddRaftVoterResponse added = await AddAsync(client, Add(id: 2), version);
        Assert.Equal((ErrorCode.None, null), (added.ErrorCode, added.ErrorMessage));
        AddRaftVoterResponse again = await AddAsync(client, Add(id: 2), version);
        Assert.Equal(ErrorCode.DuplicateVoter, again.ErrorCode);
        Assert.StartsWith($"The voter id for ReplicaKey(id=2, directoryId={DirectoryOf(2)}) is already part of the set of voters [ReplicaKey(id=1,", again.ErrorMessage, StringComparison.Ordinal);
        Assert.Equal([(1, DirectoryOf(1)), (2, DirectoryOf(2))], await VotersAsync(client));
    }

    [Theory]
    [EveryVersion(ApiKey.RemoveRaftVoter)]
    public async Task A_voter_that_is_removed_follows_again(short version)
    {
        using SocketClient client = await StartAsync();
        Assert.Equal(ErrorCode.None, (await AddAsync(client, Add(id: 2), 1)).ErrorCode);

        RemoveRaftVoterResponse refused = await RemoveAsync(client, 2, DirectoryOf(1), version);
        Assert.Equal(ErrorCode.VoterNotFound, refused.ErrorCode);
        Assert.StartsWith($"Cannot remove voter ReplicaKey(id=2, directoryId={DirectoryOf(1)}) from the set of voters", refused.ErrorMessage, StringComparison.Ordinal);

        RemoveRaftVoterResponse removed = await RemoveAsync(client, 2, DirectoryOf(2), version);
        Assert.Equal((ErrorCode.None, null), (removed.ErrorCode, removed.ErrorMessage));
        Assert.Equal([(1, DirectoryOf(1))], await VotersAsync(client));
        Assert.Equal(ErrorCode.VoterNotFound, (await RemoveAsync(client, 1, DirectoryOf(1), version)).ErrorCode);
    }

    [Theory]
    [EveryVersion(ApiKey.UpdateRaftVoter)]
    public async Task A_voter_says_where_it_listens(short version)
    {
        using SocketClient client = await StartAsync();
        Assert.Equal(ErrorCode.None, (await AddAsync(client, Add(id: 2), 1)).ErrorCode);
        using SocketClient leader = await ConnectToControllerAsync(1);
        int epoch = _cluster.Running[1].Parts.Quorum.Leader.Epoch;
        UpdateRaftVoterRequest request = Update(epoch, DirectoryOf(2));
        request.Listeners.Add(new() { Name = "SECOND", Host = "localhost", Port = 1 });

        // The voter says it itself to each new leader, once, and may do so after this.
        UpdateRaftVoterResponse updated = new();
        await Eventually.True(async () =>
        {
            updated = await leader.AskAsync<UpdateRaftVoterRequest, UpdateRaftVoterResponse>(request, version);
            DescribeQuorumResponse described = await DescribeAsync(client);
            return updated.ErrorCode == ErrorCode.None
                && described.Nodes.Single(node => node.NodeId == 2).Listeners.Select(listener => listener.Name).SequenceEqual(["CONTROLLER", "SECOND"]);
        });
        Assert.Equal(
            (ErrorCode.None, 1, epoch, "localhost", ControllerPort(1)),
            (updated.ErrorCode, updated.CurrentLeader.LeaderId, updated.CurrentLeader.LeaderEpoch, updated.CurrentLeader.Host, updated.CurrentLeader.Port));

        Assert.Equal(
            ErrorCode.VoterNotFound, (await leader.AskAsync<UpdateRaftVoterRequest, UpdateRaftVoterResponse>(Update(epoch, DirectoryOf(1)), version)).ErrorCode);
        using SocketClient follower = await ConnectToControllerAsync(2);
        UpdateRaftVoterResponse misled = await follower.AskAsync<UpdateRaftVoterRequest, UpdateRaftVoterResponse>(request, version);
        Assert.Equal((ErrorCode.NotLeaderOrFollower, 1), (misled.ErrorCode, misled.CurrentLeader.LeaderId));
    }

    /// <summary>Starts a controller alone and one that finds it by its address, and connects to the second as a broker.</summary>
    private async Task<SocketClient> StartAsync()
    {
        await _cluster.StartAsync(1);
        _cluster.Add(
            2,
            "process.roles=broker,controller",
            "listeners=PLAINTEXT://localhost:0,CONTROLLER://localhost:0",
            NoVoters,
            string.Create(CultureInfo.InvariantCulture, $"controller.quorum.bootstrap.servers=localhost:{ControllerPort(1)}"));
        await _cluster.StartAsync(2);
        return await _cluster.ConnectAsync(2);
    }

    private int ControllerPort(int id) => _cluster.Running[id].ControllerListeners[0].Port;

    private Uuid DirectoryOf(int id) => _cluster.Running[id].Parts.Logs.MetadataDirectory.DirectoryId;

    private async Task<SocketClient> ConnectToControllerAsync(int id)
    {
        var client = new TcpClient { NoDelay = true };
        await client.ConnectAsync(IPAddress.Loopback, ControllerPort(id));
        return new SocketClient(client);
    }

    private AddRaftVoterRequest Add(int id) => new()
    {
        ClusterId = null,
        TimeoutMs = 10_000,
        VoterId = id,
        VoterDirectoryId = DirectoryOf(id),
        Listeners = [new() { Name = "CONTROLLER", Host = "localhost", Port = (ushort)ControllerPort(id) }],
        AckWhenCommitted = true,
    };

    private UpdateRaftVoterRequest Update(int epoch, Uuid directory)
    {
        var request = new UpdateRaftVoterRequest
        {
            ClusterId = null,
            CurrentLeaderEpoch = epoch,
            VoterId = 2,
            VoterDirectoryId = directory,
            Listeners = [new() { Name = "CONTROLLER", Host = "localhost", Port = (ushort)ControllerPort(2) }],
        };
        request.KRaftVersionFeature.MaxSupportedVersion = 1;
        return request;
    }

    /// <summary>Asks as a person would who is told that the leader is busy with something, or that the controller lags.</summary>
    private static async Task<AddRaftVoterResponse> AddAsync(SocketClient client, AddRaftVoterRequest request, short version)
    {
        AddRaftVoterResponse response;
        do
        {
            response = await client.AskAsync<AddRaftVoterRequest, AddRaftVoterResponse>(request, version);
        }
        while (response.ErrorCode == ErrorCode.RequestTimedOut);
        return response;
    }

    private static async Task<RemoveRaftVoterResponse> RemoveAsync(SocketClient client, int id, Uuid directory, short version)
    {
        RemoveRaftVoterResponse response;
        do
        {
            response = await client.AskAsync<RemoveRaftVoterRequest, RemoveRaftVoterResponse>(new() { ClusterId = null, VoterId = id, VoterDirectoryId = directory }, version);
        }
        while (response.ErrorCode == ErrorCode.RequestTimedOut);
        return response;
    }

    private static async Task<IEnumerable<(int Id, Uuid Directory)>> VotersAsync(SocketClient client) =>
        (await DescribeAsync(client)).Topics[0].Partitions[0].CurrentVoters.Select(voter => (voter.ReplicaId, voter.ReplicaDirectoryId)).Order();

    private static Task<DescribeQuorumResponse> DescribeAsync(SocketClient client) => client.AskAsync<DescribeQuorumRequest, DescribeQuorumResponse>(
        new() { Topics = [new() { TopicName = "__cluster_metadata", Partitions = [new()] }] }, 2);
}
