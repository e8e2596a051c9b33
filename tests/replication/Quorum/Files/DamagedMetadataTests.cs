using Compat.Log;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Quorum.Files;

/// <summary>A controller has stopped cleanly, and one of its files is filled with zeros.</summary>
public sealed class DamagedMetadataTests
{
    private const string Root = "/data";
    private const string Folder = $"{Root}/__cluster_metadata-0";
    private const string Segment = "00000000000000000000.log";
    private const string Snapshot = "00000000000000000004-0000000001.checkpoint";
    private const long End = 4;
    private const string State = "quorum-state";

    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
    private readonly ListLogger _logger = new(LogLevel.Error);
    private readonly MemoryStorage _storage;
    private readonly MetadataQuorumOptions _single = new() { NodeId = 1, LogDirectory = Root, DirectoryId = Id(50), WasCleanlyShutDown = true };

    public DamagedMetadataTests() => _storage = new MemoryStorage(_time);

    private MetadataQuorumOptions OfCluster => _single with { HasUnknownVoters = true, BootstrapServers = [("one", 9093), ("two", 9093)] };

    [Theory]
    [InlineData(Segment, "truncate")]
    [InlineData(Snapshot, "from a backup")]
    [InlineData(State, "Delete that file")]
    public async Task A_single_node_refuses_with_the_file_and_a_remedy(string file, string remedy)
    {
        await FillAndZeroAsync(file);

        Exception? refusal = Xunit.Record.Exception(() => Open(_single));

        Assert.True(refusal is MetadataException or LogDamagedException, $"{refusal}");
        Assert.Contains(file, refusal!.Message, StringComparison.Ordinal);
        Assert.Contains(remedy, refusal.Message, StringComparison.Ordinal);
        Assert.Single(_storage.List(Root));
    }

    [Theory]
    [InlineData(Snapshot)]
    [InlineData(State)]
    public async Task A_single_node_starts_with_all_records_once_the_file_is_deleted(string file)
    {
        await FillAndZeroAsync(file);

        _storage.DeleteFile($"{Folder}/{file}");

        Assert.Equal(End, Open(_single).Log.EndOffset);
    }

    [Theory]
    [InlineData(Segment, 0)]
    [InlineData(Snapshot, 0)]
    [InlineData(State, End)]
    public async Task A_node_of_a_cluster_keeps_the_file_aside_and_has_doubts(string file, long expectedEnd)
    {
        await FillAndZeroAsync(file);

        MetadataFiles files = Open(OfCluster);

        Assert.Equal((expectedEnd, true, expectedEnd == 0), (files.Log.EndOffset, files.State.MayLackRecords, files.IsLost));
        string kept = file == State ? $"{Folder}/{State}.damaged" : $"{Root}/{_storage.List(Root).Single(entry => entry.Name.EndsWith("-stray", StringComparison.Ordinal)).Name}/{file}";
        Assert.True(_storage.FileExists(kept), kept);
        Assert.Single(_logger.Lines);
    }

    [Fact]
    public void A_single_node_does_not_begin_empty_beside_the_logs_of_topics()
    {
        _storage.CreateDirectory(Folder);

        MetadataException refusal = Assert.Throws<MetadataException>(() => Open(_single with { HasTopicLogs = () => true }));

        Assert.Contains("has no records", refusal.Message, StringComparison.Ordinal);
    }

    private LogContext NewContext() => new(_storage, _time, new Random(1), _logger);

    private MetadataFiles Open(MetadataQuorumOptions options) => MetadataFiles.Open(options, NewContext());

    private async Task FillAndZeroAsync(string file)
    {
        await using (var quorum = new KRaftQuorum(_single, NewContext(), new Random(2)))
        {
            quorum.Start(new RecordingListener());
            Proposal proposal = quorum.Append(quorum.Leader.Epoch, [Topic("t", Id(1))]);
            Assert.Equal(ProposalOutcome.Committed, await quorum.WaitAsync(proposal, TestContext.Current.CancellationToken));
            using IMetadataSnapshotWriter snapshot = quorum.CreateSnapshot(new OffsetAndEpoch(proposal.LastOffset + 1, proposal.Epoch), 0)!;
            snapshot.Freeze();
        }

        string path = $"{Folder}/{file}";
        _storage.WriteAllBytes(path, new byte[_storage.ReadAllBytes(path)!.Length], flush: true);
    }
}
