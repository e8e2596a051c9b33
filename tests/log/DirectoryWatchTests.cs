using Compat.Log.Configuration;
using Compat.Platform;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

/// <summary>Log directories that somebody removes, empties or replaces under the running broker.</summary>
public sealed class DirectoryWatchTests : IDisposable
{
    private static readonly TopicPartition First = new("t", 0);
    private static readonly Uuid Id = new(1, 2);

    private readonly string _root = Path.Combine(Path.GetTempPath(), $"compat-watch-{Guid.NewGuid():N}");
    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
    private readonly ListLogger _logger = new(LogLevel.Warning);
    private readonly List<LogDirectory> _offline = [];
    private IStorage _storage = null!;

    public static TheoryData<string> Kinds => ["files", "memory"];

    private string A => Path.Combine(_root, "a");

    private string B => Path.Combine(_root, "b");

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_removed_directory_acknowledges_nothing_more_and_is_offline_at_the_second_look(string kind)
    {
        SkipWithoutIdentities(kind);
        using LogManager manager = Start(kind);
        PartitionLog log = manager.GetOrCreate(First, Id, LogConfig.Default);
        Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batches.Of(1, "kept"), 0).ErrorCode);

        _storage.DeleteDirectory(A);
        _time.Advance(TimeSpan.FromMilliseconds(10));

        Assert.Equal(ErrorCode.KafkaStorageError, log.AppendAsLeader(Batches.Of(1, "lost"), 0).ErrorCode);
        AssertOffline(manager, A);
        Assert.False(_storage.DirectoryExists(A));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_log_that_is_removed_alone_acknowledges_nothing_more(string kind)
    {
        SkipWithoutIdentities(kind);
        using LogManager manager = Start(kind);
        PartitionLog log = manager.GetOrCreate(First, Id, LogConfig.Default);
        Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batches.Of(1, "kept"), 0).ErrorCode);

        _storage.DeleteDirectory(log.DirectoryPath);
        _time.Advance(TimeSpan.FromMilliseconds(10));

        Assert.Equal(ErrorCode.KafkaStorageError, log.AppendAsLeader(Batches.Of(1, "lost"), 0).ErrorCode);
        AssertOffline(manager, A);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_directory_without_writes_is_found_to_be_removed_as_well(string kind)
    {
        using LogManager manager = Start(kind);
        manager.GetOrCreate(First, Id, LogConfig.Default);

        _storage.DeleteDirectory(A);
        Look();
        Assert.Empty(_offline);
        Look();

        AssertOffline(manager, A);
        Assert.Contains(_logger.Lines, line => line.Contains($"{A} has been removed", StringComparison.Ordinal));
        Assert.StartsWith(B, manager.GetOrCreate(new TopicPartition("new", 0), Id, LogConfig.Default).DirectoryPath, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_new_log_does_not_bring_a_removed_directory_back(string kind)
    {
        using LogManager manager = Start(kind);
        _storage.DeleteDirectory(A);

        Assert.StartsWith(B, manager.GetOrCreate(First, Id, LogConfig.Default).DirectoryPath, StringComparison.Ordinal);

        AssertOffline(manager, A);
        Assert.False(_storage.DirectoryExists(A));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void An_empty_directory_in_its_place_is_another(string kind)
    {
        using LogManager manager = Start(kind);
        manager.GetOrCreate(First, Id, LogConfig.Default);

        // What is seen when a volume goes away from under its mount point.
        _storage.DeleteDirectory(A);
        _storage.CreateDirectory(A);
        Look();
        Look();

        AssertOffline(manager, A);
        Assert.Empty(_storage.List(A));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_cleaner_that_takes_only_the_files_of_the_directory_does_no_harm(string kind)
    {
        using LogManager manager = Start(kind);
        PartitionLog log = manager.GetOrCreate(First, Id, LogConfig.Default);
        Uuid directory = manager.Directories[0].DirectoryId;

        _storage.DeleteFile(Path.Combine(A, ".lock"));
        _storage.DeleteFile(Path.Combine(A, MetaProperties.FileName));
        Look();
        Look();

        Assert.Empty(_offline);
        Assert.Equal(directory, MetaProperties.Read(_storage, A)?.DirectoryId);
        Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batches.Of(1, "kept"), 0).ErrorCode);
        Assert.Throws<LogDirectoryException>(() => Open());
    }

    [Fact]
    public void A_directory_that_another_broker_has_put_in_its_place_is_left_to_it()
    {
        SkipWithoutIdentities("files");
        using LogManager manager = Start("files");
        manager.GetOrCreate(First, Id, LogConfig.Default);
        Directory.Move(A, Path.Combine(_root, "moved"));
        Directory.CreateDirectory(Path.Combine(A, "t-0"));
        File.WriteAllText(Path.Combine(A, ".lock"), "");
        File.WriteAllText(Path.Combine(A, MetaProperties.FileName), "another's");

        Look();
        Look();

        AssertOffline(manager, A);
        Assert.Equal("another's", File.ReadAllText(Path.Combine(A, MetaProperties.FileName)));
    }

    public void Dispose()
    {
        if (Directory.Exists(_root))
        {
            Directory.Delete(_root, recursive: true);
        }
    }

    private static void SkipWithoutIdentities(string kind) =>
        Assert.SkipWhen(kind == "files" && !Capabilities.HasFileIdentities, "This system cannot tell that a file was deleted or replaced.");

    private LogManager Start(string kind)
    {
        Assert.SkipWhen(kind == "files" && OperatingSystem.IsWindows(), "Windows refuses to delete the lock file of a running broker.");
        _storage = kind == "files" ? new FileSystemStorage() : new MemoryStorage(_time);
        LogManager manager = Open();
        manager.OnDirectoryOffline = _offline.Add;
        manager.LoadLogs(_ => LogConfig.Default);
        manager.Start();
        return manager;
    }

    private LogManager Open() => LogManager.Open(
        new LogContext(_storage, _time, new Random(1), _logger),
        new LogManagerOptions { LogDirs = [A, B], MetadataLogDir = B, ClusterId = "cluster", NodeId = 1 });

    private void Look() => _time.Advance(TimeSpan.FromSeconds(1));

    private void AssertOffline(LogManager manager, string path)
    {
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Eventually.Holds(() => _offline.Count == 1, "no directory is offline");
        Assert.Equal(path, _offline[0].Path);
        Assert.Equal([false, true], manager.Directories.Select(directory => directory.IsOnline));
        Assert.False(manager.TryGet(First, out PartitionLog? log) && log.DirectoryPath.StartsWith(path, StringComparison.Ordinal));
    }
}
