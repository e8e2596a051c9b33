using Compat.Client.Peers;
using Compat.Log;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Replication.Tests.Peers;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Quorum;

/// <summary>Nodes of one quorum in this process, over a simulated network and on a clock that stops during stalls.</summary>
internal sealed class KRaftCluster : IAsyncDisposable
{
    private const int Port = 9093;

    private readonly SimulatedNetwork _network = new(SteadyClock.Shared);
    private readonly Dictionary<int, MemoryStorage> _disks = [];
    private readonly Dictionary<int, int> _replaced = [];
    private readonly int _voters;

    public KRaftCluster(int voters) => _voters = voters;

    public SortedDictionary<int, (KRaftQuorum Quorum, RecordingListener Listener)> Running { get; } = [];

    /// <summary>What stands between the nodes and their disks.</summary>
    public Dictionary<int, LeverStorage> Storages { get; } = [];

    /// <summary>What each node has logged since its last start.</summary>
    public Dictionary<int, ListLogger<SnapshotGenerator>> Logs { get; } = [];

    public SimulatedNetwork Network => _network;

    /// <summary>Whether new disks have the voters, as after <c>kafka-storage format --initial-controllers</c>, and the settings do not.</summary>
    public bool IsFormattedWithVoters { get; init; }

    /// <summary>The highest id of a controller; those beyond the voters join a quorum that runs.</summary>
    public int Controllers { get; init; }

    /// <summary>Whether controllers that do not vote ask to.</summary>
    public bool JoinByThemselves { get; init; }

    /// <summary>A long timeout keeps the leader on a busy machine, until it resigns or its connections break.</summary>
    public int FetchTimeoutMs { get; init; } = 1_000;

    /// <summary>What a listener does with a batch, from the first one on.</summary>
    public Action<CommittedBatch>? OnBatch { get; set; }

    public KRaftQuorum this[int id] => Running[id].Quorum;

    public void Start(params int[] ids)
    {
        foreach (int id in ids)
        {
            MemoryStorage disk = _disks.TryGetValue(id, out MemoryStorage? left) ? left : _disks[id] = NewDisk(id);
            Storages[id] = new LeverStorage(disk);
            Logs[id] = new ListLogger<SnapshotGenerator>();
            var quorum = new KRaftQuorum(
                OptionsOf(id), new LogContext(Storages[id], SteadyClock.Shared, new Random(id), Logs[id]), new Random(id), _network.From(Host(id)));
            var listener = new RecordingListener { OnBatch = OnBatch };
            Running[id] = (quorum, listener);
            Serve(id, quorum);
            quorum.Start(listener);
        }
    }

    /// <summary>The process ends in good order.</summary>
    public async Task StopAsync(int id)
    {
        await Running[id].Quorum.DisposeAsync();
        _network.Stop(Host(id), Port);
        Running.Remove(id);
    }

    /// <summary>The process ends at once, and what was written stays.</summary>
    public async Task KillAsync(int id)
    {
        _network.Stop(Host(id), Port);
        KRaftQuorum quorum = Running[id].Quorum;
        Running.Remove(id);
        _disks[id] = _disks[id].Copy();
        await quorum.DisposeAsync();
    }

    /// <summary>Another disk, with nothing on it.</summary>
    public void Wipe(int id)
    {
        _disks.Remove(id);
        _replaced[id] = _replaced.GetValueOrDefault(id) + 1;
    }

    /// <summary>A controller's id with that of its disk.</summary>
    public Uuid DirectoryOf(int id) => Id(100 + id + (1_000 * _replaced.GetValueOrDefault(id)));

    public async Task<int> LeaderAsync()
    {
        int id = -1;
        await Eventually.True(
            () =>
            {
                id = Running.Values.Select(node => node.Quorum.Leader).Distinct().ToArray() is [var leader] ? leader.LeaderId : -1;
                return Running.ContainsKey(id) && this[id].HighWatermark > 0;
            },
            "a leader that all follow");
        return id;
    }

    /// <summary>Appends as whoever uses a quorum has to: on a busy machine a leader may lose its office meanwhile.</summary>
    public async Task AppendAsync(string topic)
    {
        ProposalOutcome outcome;
        do
        {
            KRaftQuorum leader = this[await LeaderAsync()];
            outcome = await leader.WaitAsync(leader.Append(leader.Leader.Epoch, [Topic(topic, Id(1))]));
        }
        while (outcome != ProposalOutcome.Committed);
    }

    // What was appended again may be there twice; that no batch is told twice is the listener's to see.
    public Task TopicsAre(int id, params string[] topics) => Eventually.True(
        () => Running[id].Listener.Topics.Distinct().SequenceEqual(topics), $"{string.Join(", ", topics)} at {id}");

    public async ValueTask DisposeAsync()
    {
        foreach ((KRaftQuorum quorum, RecordingListener listener) in Running.Values)
        {
            await quorum.DisposeAsync();
            Assert.Empty(listener.Violations);
        }
    }

    /// <summary>Has the leader let a controller vote, as soon as it can.</summary>
    public Task AddVoterAsync(int id) => ChangeAsync(async leader => (await leader.AddRaftVoterAsync(
        new AddRaftVoterRequest
        {
            ClusterId = null,
            VoterId = id,
            VoterDirectoryId = DirectoryOf(id),
            Listeners = [new() { Name = EndpointOf(id).ListenerName, Host = Host(id), Port = Port }],
            AckWhenCommitted = true,
        }, 1)).ErrorCode);

    /// <summary>Has the leader take a controller's vote, as soon as it can.</summary>
    public Task RemoveVoterAsync(int id, Uuid directory) => ChangeAsync(
        async leader => (await leader.RemoveRaftVoterAsync(new RemoveRaftVoterRequest { ClusterId = null, VoterId = id, VoterDirectoryId = directory }, 0)).ErrorCode);

    public Task VotersAre(params int[] ids) => Eventually.True(
        () => Running.Values.All(node => node.Quorum.Describe().Voters.Select(voter => voter.NodeId).Order().SequenceEqual(ids)), $"the voters {string.Join(", ", ids)}");

    private async Task ChangeAsync(Func<KRaftQuorum, Task<ErrorCode>> change)
    {
        ErrorCode error;
        do
        {
            error = await change(this[await LeaderAsync()]);
        }
        while (error is ErrorCode.RequestTimedOut or ErrorCode.NotLeaderOrFollower);
        Assert.Equal(ErrorCode.None, error);
    }

    private static string Host(int id) => $"node{id}";

    private void Serve(int id, KRaftQuorum quorum) => _network.Serve(Host(id), Port)
        .On<VoteRequest, VoteResponse>(quorum.VoteAsync)
        .On<BeginQuorumEpochRequest, BeginQuorumEpochResponse>(quorum.BeginQuorumEpochAsync)
        .On<EndQuorumEpochRequest, EndQuorumEpochResponse>(quorum.EndQuorumEpochAsync)
        .On<FetchRequest, FetchResponse>(quorum.FetchAsync)
        .On<FetchSnapshotRequest, FetchSnapshotResponse>(quorum.FetchSnapshotAsync)
        .On<AddRaftVoterRequest, AddRaftVoterResponse>(quorum.AddRaftVoterAsync)
        .On<RemoveRaftVoterRequest, RemoveRaftVoterResponse>(quorum.RemoveRaftVoterAsync)
        .On<UpdateRaftVoterRequest, UpdateRaftVoterResponse>(quorum.UpdateRaftVoterAsync)
        .On<ApiVersionsRequest, ApiVersionsResponse>((request, _) => ValueTask.FromResult(Versions(request, id)));

    private static ApiVersionsResponse Versions(ApiVersionsRequest request, int id) => new()
    {
        ErrorCode = request.NodeId == id ? ErrorCode.None : ErrorCode.RebootstrapRequired,
        SupportedFeatures = [new() { Name = FeatureCatalog.KRaftVersion, MinVersion = 0, MaxVersion = 1 }],
    };

    private MemoryStorage NewDisk(int id)
    {
        var disk = new MemoryStorage(SteadyClock.Shared);
        if (IsFormattedWithVoters && id <= _voters)
        {
            string directory = $"{KRaftFixture.LogDirectory}/{MetadataLog.TopicPartition}";
            disk.CreateDirectory(directory);
            var voters = new VoterSet(1, [.. Enumerable.Range(1, _voters).Select(voter => new Voter(voter, Id(100 + voter), [EndpointOf(voter)]))]);
            using var writer = new SnapshotFileWriter(disk, directory, OffsetAndEpoch.Bootstrap, 0, voters, SteadyClock.Shared, (_, _) => { });
            writer.Freeze();
        }
        return disk;
    }

    private bool IsController(int id) => id <= Math.Max(_voters, Controllers);

    private MetadataQuorumOptions OptionsOf(int id) => new()
    {
        NodeId = id,
        LogDirectory = KRaftFixture.LogDirectory,
        DirectoryId = DirectoryOf(id),
        ClusterId = "cluster",
        CanBeVoter = IsController(id),
        AutoJoinEnable = JoinByThemselves,
        Voters = IsFormattedWithVoters ? [] : [.. Enumerable.Range(1, _voters).Select(voter => new Voter(voter, Uuid.Zero, [EndpointOf(voter)]) { KRaftVersions = new VersionRange(0, 0) })],
        BootstrapServers = IsFormattedWithVoters ? [.. Enumerable.Range(1, _voters).Select(voter => (Host(voter), Port))] : [],
        HasUnknownVoters = IsFormattedWithVoters,
        Endpoints = IsController(id) ? [EndpointOf(id)] : [],
        FetchTimeoutMs = FetchTimeoutMs,
        ElectionTimeoutMs = 500,
        FetchSnapshotMaxBytes = 100,
    };

    public static BrokerEndpoint EndpointOf(int id) => new("CONTROLLER", Host(id), Port, 0);
}
