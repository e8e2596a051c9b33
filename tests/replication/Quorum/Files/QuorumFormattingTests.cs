using Compat.Client.Peers;
using Compat.Log;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Quorum.Files;

/// <summary>What a node begins with in a directory that is new, or that kafka-storage has formatted.</summary>
public class QuorumFormattingTests
{
    private const string LogDirectory = "/data";
    private const string MetadataDirectory = LogDirectory + "/__cluster_metadata-0";

    private static readonly Voter[] Voters =
        [.. Enumerable.Range(1, 3).Select(id => new Voter(id, Id(50 + id), [new BrokerEndpoint("CONTROLLER", $"node{id}", 9093, 0)]))];

    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
    private readonly MemoryStorage _storage;

    public QuorumFormattingTests() => _storage = new MemoryStorage(_time);

    private static MetadataQuorumOptions Options => new() { NodeId = 1, LogDirectory = LogDirectory, DirectoryId = Id(51) };

    /// <summary>25 is what Kafka 4.0 writes and the most that it reads.</summary>
    [Fact]
    public async Task A_new_cluster_begins_with_a_metadata_version_that_every_Kafka_4_reads() =>
        Assert.Equal(["metadata.version=25", "eligible.leader.replicas.version=1", "group.version=1", "share.version=2", "streams.version=1", "transaction.version=2"], await BeginAsync(Options));

    [Fact]
    public async Task The_records_that_kafka_storage_has_left_beside_the_log_are_what_the_cluster_begins_with()
    {
        WriteBesideTheLog();
        Assert.Equal(["metadata.version=29", "transaction.version=2", "UserScramCredentialRecord"], await BeginAsync(Options with { Voters = [Voters[0]] }));
        // The first start has put them into a snapshot of its own.
        Assert.Equal(["metadata.version=29", "transaction.version=2", "UserScramCredentialRecord"], await BeginAsync(Options with { Voters = [Voters[0]] }));
    }

    [Fact]
    public async Task The_snapshot_of_a_standalone_node_has_the_voters_and_the_records_are_beside_the_log()
    {
        WriteBesideTheLog();
        WriteBootstrap(new VoterSet(1, [Voters[0]]));
        Assert.Equal("metadata.version=29", (await BeginAsync(Options with { BootstrapServers = [("node1", 9093)] }))[0]);
    }

    [Fact]
    public async Task Controllers_that_only_name_each_other_begin_with_the_voters_of_their_directory()
    {
        WriteBootstrap(new VoterSet(1, [.. Voters]));
        await using KRaftQuorum quorum = Open(AmongOthers);
        quorum.Start(new RecordingListener());
        Assert.Equal(1, quorum.KRaftVersion);
        Assert.Equal([1, 2, 3], quorum.Describe().Voters.Select(voter => voter.NodeId));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Controllers_that_only_name_each_other_do_not_become_a_quorum_each(bool isFormatted)
    {
        if (isFormatted)
        {
            WriteBootstrap(new VoterSet(1, []));
        }
        for (int start = 0; start < 2; start++)
        {
            await using KRaftQuorum quorum = Open(AmongOthers);
            quorum.Start(new RecordingListener());
            _time.Advance(TimeSpan.FromMinutes(1));
            Assert.Equal(LeaderAndEpoch.None, quorum.Leader);
            Assert.Empty(quorum.Describe().Voters);
        }
    }

    [Theory]
    [InlineData(true, 1, 2, 3)]
    [InlineData(true, 2, 3, 4)]
    [InlineData(false, 1)]
    public async Task The_voters_of_the_log_count_unless_those_of_the_settings_could_elect_a_leader_without_them(bool isOpened, params int[] recorded)
    {
        WriteBootstrap(new VoterSet(1, [.. recorded.Select(id => new Voter(id, Id(50 + id), [new BrokerEndpoint("CONTROLLER", $"node{id}", 9093, 0)]))]));
        MetadataQuorumOptions options = Options with { Voters = [.. Voters] };
        if (!isOpened)
        {
            Assert.Contains("also names 2, 3", Assert.Throws<MetadataException>(() => Open(options)).Message, StringComparison.Ordinal);
            return;
        }
        await using KRaftQuorum quorum = Open(options);
        quorum.Start(new RecordingListener());
        Assert.Equal(recorded, quorum.Describe().Voters.Select(voter => voter.NodeId));
    }

    [Fact]
    public async Task A_quorum_that_only_its_settings_know_is_not_forgotten_with_them()
    {
        await using (KRaftQuorum quorum = Open(Options with { Voters = [Voters[0]] }))
        {
            quorum.Start(new RecordingListener());
        }
        Assert.Contains("set it as before", Assert.Throws<MetadataException>(() => Open(AmongOthers)).Message, StringComparison.Ordinal);
    }

    private static MetadataQuorumOptions AmongOthers => Options with { BootstrapServers = [("node1", 9093), ("node2", 9093)], HasUnknownVoters = true };

    private async Task<string[]> BeginAsync(MetadataQuorumOptions options)
    {
        await using KRaftQuorum quorum = Open(options);
        quorum.Start(new RecordingListener());
        return
        [
            .. quorum.BootstrapRecords.Select(record => record.Message is FeatureLevelRecord feature ? $"{feature.Name}={feature.FeatureLevel}" : record.Message.GetType().Name),
        ];
    }

    private KRaftQuorum Open(MetadataQuorumOptions options) =>
        new(options, new LogContext(_storage, _time, new Random(3), NullLogger.Instance), new Random(4));

    /// <summary>As Kafka 3.3 to 4.3 do it: with header and footer like a snapshot, and no voters.</summary>
    private void WriteBesideTheLog()
    {
        Write(LogDirectory, VoterSet.Empty, Feature("metadata.version", 29), Feature("transaction.version", 2), Of(new UserScramCredentialRecord { Name = "admin", Mechanism = 1 }));
        _storage.Rename($"{LogDirectory}/{SnapshotFileNames.Name(OffsetAndEpoch.Bootstrap)}", $"{LogDirectory}/bootstrap.checkpoint");
    }

    private void WriteBootstrap(VoterSet voters) => Write(MetadataDirectory, voters);

    private void Write(string directory, VoterSet voters, params MetadataRecord[] records)
    {
        _storage.CreateDirectory(directory);
        using var writer = new SnapshotFileWriter(_storage, directory, OffsetAndEpoch.Bootstrap, 0, voters, _time, (_, _) => { });
        writer.Append(records);
        writer.Freeze();
    }
}
