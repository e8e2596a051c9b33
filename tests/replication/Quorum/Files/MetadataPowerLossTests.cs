using Compat.Log;
using Compat.Platform.Files;
using Compat.Replication.Quorum;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Quorum.Files;

/// <summary>A device writes unflushed batches in any order, so a power failure can keep one and lose the one before it.</summary>
public class MetadataPowerLossTests
{
    private const string Directory = "/data/__cluster_metadata-0";
    private const string LogPath = Directory + "/00000000000000000000.log";

    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
    private readonly Dictionary<string, Range> _places = [];
    private MetadataQuorumOptions _options = new() { NodeId = 1, LogDirectory = "/data", DirectoryId = Id(50) };
    private MemoryStorage _storage;
    private MetadataLog _log;

    public MetadataPowerLossTests()
    {
        _storage = new MemoryStorage(_time);
        _log = Open();
    }

    [Fact]
    public void Batches_that_waited_for_one_flush_end_at_the_first_that_is_lost()
    {
        Commit("a");
        Append("b", "c", "d");

        Lose("c");

        Assert.Equal(["a", "b"], TopicsAfterRestart());
        Assert.True(_storage.FileExists($"{Directory}/00000000000000000002.log.damaged"));
    }

    [Fact]
    public void What_a_killed_process_appended_is_still_unflushed_for_the_next()
    {
        Commit("a");
        Append("b");
        Restart();
        Append("c");

        Lose("b");

        Assert.Equal(["a"], TopicsAfterRestart());
    }

    [Fact]
    public void A_voter_acknowledges_what_a_killed_process_appended_only_after_a_flush()
    {
        Append("a");

        Restart();

        Assert.Equal(0, _log.Index().FlushedOffset);
    }

    [Fact]
    public void An_unflushed_end_may_span_segments()
    {
        Commit("a");
        Append("b");
        Restart(_options with { SegmentBytes = _places["b"].End.Value });
        Append("c");
        Assert.True(_storage.FileExists($"{Directory}/00000000000000000002.log"));

        _storage.WriteAllBytes(LogPath, _storage.ReadAllBytes(LogPath)![_places["a"]], flush: false);

        Assert.Equal(["a"], TopicsAfterRestart());
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public void Damage_is_refused_if_any_later_batch_was_appended_after_its_flush(string damaged)
    {
        Commit("a", "b", "c");
        Append("d");

        Lose(damaged);

        byte[] before = _storage.ReadAllBytes(LogPath)!;
        Assert.Throws<LogDamagedException>(() => Restart());
        Assert.Equal(before, _storage.ReadAllBytes(LogPath));
    }

    [Fact]
    public void Damage_is_refused_although_the_batches_of_a_later_start_know_of_no_flush()
    {
        Commit("a");
        Commit("b");
        Restart();
        Append("c");

        Lose("a");

        Assert.Throws<LogDamagedException>(() => Restart());
    }

    [Fact]
    public void The_refusal_names_the_length_at_which_the_log_opens()
    {
        Commit("a");
        Commit("b");
        Commit("c");
        Lose("b");
        int intactBytes = _places["a"].End.Value;

        LogDamagedException refusal = Assert.Throws<LogDamagedException>(() => Restart());
        Assert.Contains($"truncate {LogPath} to {intactBytes} bytes", Paths.AsUnix(refusal.Message), StringComparison.Ordinal);
        _storage.WriteAllBytes(LogPath, _storage.ReadAllBytes(LogPath)![..intactBytes], flush: false);

        Assert.Equal(["a"], TopicsAfterRestart());
    }

    [Fact]
    public void A_node_without_a_vote_fetches_again_what_follows_the_damage()
    {
        Commit("a");
        Commit("b");
        Commit("c");
        Lose("b");

        Restart(_options with { CanBeVoter = false });

        Assert.Equal(1, _log.EndOffset);
    }

    private void Commit(params string[] topics)
    {
        Append(topics);
        _log.Flush();
    }

    private void Append(params string[] topics)
    {
        foreach (string topic in topics)
        {
            int start = _storage.ReadAllBytes(LogPath)!.Length;
            byte[] batch = MetadataBatchCodec.Encode(_log.EndOffset, 1, 0, [Topic(topic, Id((int)_log.EndOffset + 1))])!;
            _log.Append(batch, 1, isLeader: true);
            _places[topic] = start..(start + batch.Length);
        }
    }

    private void Lose(string topic)
    {
        byte[] bytes = _storage.ReadAllBytes(LogPath)!;
        bytes.AsSpan(_places[topic]).Clear();
        _storage.WriteAllBytes(LogPath, bytes, flush: false);
    }

    private void Restart(MetadataQuorumOptions? options = null)
    {
        _options = options ?? _options;
        _storage = _storage.Copy();
        _log = Open();
    }

    private List<string> TopicsAfterRestart()
    {
        Restart();
        return [.. _log.ReadBatches(0).SelectMany(batch => MetadataBatchCodec.Decode(batch).Records).Select(record => ((TopicRecord)record.Message).Name)];
    }

    private MetadataLog Open() => MetadataLog.Open(_options, new LogContext(_storage, _time, new Random(3), NullLogger.Instance));
}
