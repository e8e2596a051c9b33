using Compat.Log.Configuration;
using Compat.Platform;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

/// <summary>Log directories that are not what they were at the last start.</summary>
public class MetadataPlaceTests
{
    private static readonly TopicPartition Partition = new("orders", 0);

    private readonly FakeTimeProvider _time = new();
    private readonly MemoryStorage _storage;
    private int _processes;

    public MetadataPlaceTests() => _storage = new MemoryStorage(_time);

    [Theory]
    [InlineData("/b,/a", null)]
    [InlineData("/a", "/m")]
    public void A_node_does_not_begin_anew_because_the_metadata_log_is_elsewhere(string directories, string? metadata)
    {
        _storage.CreateDirectory("/a/__cluster_metadata-0");

        LogDirectoryException refusal = Assert.Throws<LogDirectoryException>(() => Open(directories, metadata));

        Assert.StartsWith("The metadata log is in /a", refusal.Message, StringComparison.Ordinal);
        Assert.False(_storage.DirectoryExists(metadata ?? "/b"));
    }

    [Fact]
    public void A_node_alone_that_has_lost_its_metadata_leaves_its_logs_as_they_are()
    {
        _storage.CreateDirectory("/b/orders-0");

        Assert.Contains("is the disk mounted?", Assert.Throws<LogDirectoryException>(() => Open("/a,/b")).Message, StringComparison.Ordinal);

        // Others have it, and give it back.
        Open("/a,/b", isAmongOthers: true).Close();
    }

    [Fact]
    public void A_log_in_two_directories_is_for_a_person_to_choose()
    {
        _storage.CreateDirectory("/a/__cluster_metadata-0");
        _storage.CreateDirectory("/a/orders-0");
        _storage.CreateDirectory("/b/orders-0");
        using LogManager manager = Open("/a,/b");

        LogDirectoryException refusal = Assert.Throws<LogDirectoryException>(() => manager.LoadLogs(_ => LogConfig.Default));

        Assert.StartsWith("The log of orders-0 is both in /a and in /b", refusal.Message, StringComparison.Ordinal);
        Assert.False(manager.TryGet(Partition, out _));
    }

    [Fact]
    public void A_log_of_a_former_topic_in_another_directory_is_put_aside()
    {
        _storage.CreateDirectory("/a/__cluster_metadata-0");
        using (LogManager former = Open("/a,/b"))
        {
            former.LoadLogs(_ => LogConfig.Default);
            former.GetOrCreate(Partition, new Uuid(0, 7), LogConfig.Default, former.Directories[1].DirectoryId);
        }

        _storage.CreateDirectory("/a/orders-0");
        using LogManager manager = Open("/a,/b");

        manager.LoadLogs(found => found.TopicId == new Uuid(0, 7) ? null : LogConfig.Default);

        Assert.Equal("/a", manager.DirectoryOf(Partition)?.Path);
        Assert.False(_storage.DirectoryExists("/b/orders-0"));
    }

    [Fact]
    public void A_refused_start_leaves_directories_as_cleanly_closed_as_they_were()
    {
        LogManager first = Open("/a,/b", "/m");
        first.LoadLogs(_ => null);
        first.Close(brokerEpoch: 5);
        _storage.CreateDirectory("/m/__cluster_metadata-0");
        _storage.CreateDirectory("/a/orders-0");
        _storage.CreateDirectory("/b/orders-0");
        using (LogManager refused = Open("/a,/b", "/m"))
        {
            Assert.Equal(5, refused.PreviousBrokerEpoch);
            Assert.Throws<LogDirectoryException>(() => refused.LoadLogs(_ => LogConfig.Default));
        }

        using (Open("/c", "/m"))
        {
            Assert.Throws<LogDirectoryException>(() => Open("/a,/b", "/m"));
        }

        using LogManager next = Open("/a,/b", "/m");
        Assert.Equal(5, next.PreviousBrokerEpoch);
    }

    [Fact]
    public void An_empty_mount_point_gets_no_logs_until_its_disk_is_back_or_given_up()
    {
        _storage.CreateDirectory("/a/__cluster_metadata-0");
        Uuid lost;
        using (LogManager before = Open("/a,/b"))
        {
            before.LoadLogs(_ => LogConfig.Default);
            lost = before.Directories[1].DirectoryId;
            before.GetOrCreate(Partition, new Uuid(0, 7), LogConfig.Default, lost);
        }

        _storage.Rename("/b", "/unmounted");
        for (int start = 0; start < 2; start++)
        {
            using LogManager without = Open("/a,/b");
            without.LoadLogs(_ => LogConfig.Default, new Dictionary<Uuid, TopicPartition> { [lost] = Partition });
            Assert.Equal([true, false], without.Directories.Select(directory => directory.IsOnline));
            Assert.Contains("/b is empty", without.Directories[1].Failure!.Message, StringComparison.Ordinal);
            Assert.Throws<IOException>(() => without.GetOrCreate(Partition, new Uuid(0, 7), LogConfig.Default, lost));
            Assert.StartsWith("/a", without.GetOrCreate(new TopicPartition("new", start), new Uuid(0, 8), LogConfig.Default).DirectoryPath, StringComparison.Ordinal);
        }

        // The topic was deleted, or is led elsewhere: then it is a new disk.
        using (LogManager given = Open("/a,/b"))
        {
            given.LoadLogs(_ => LogConfig.Default, new Dictionary<Uuid, TopicPartition>());
            Assert.All(given.Directories, directory => Assert.True(directory.IsOnline));
            Assert.Throws<IOException>(() => given.GetOrCreate(Partition, new Uuid(0, 7), LogConfig.Default, lost));
            Assert.StartsWith("/b", given.GetOrCreate(Partition, new Uuid(0, 7), LogConfig.Default, lost, isCopied: true).DirectoryPath, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Logs_whose_directory_has_lost_its_properties_are_found_again()
    {
        using (LogManager before = Open("/a,/b"))
        {
            before.LoadLogs(_ => LogConfig.Default);
            before.GetOrCreate(Partition, new Uuid(0, 7), LogConfig.Default, before.Directories[1].DirectoryId);
        }

        _storage.DeleteFile("/b/meta.properties");
        using LogManager manager = Open("/a,/b", isAmongOthers: true);
        manager.LoadLogs(_ => LogConfig.Default, new Dictionary<Uuid, TopicPartition> { [new Uuid(9, 9)] = Partition });

        Assert.Equal("/b", manager.DirectoryOf(Partition)?.Path);
        Assert.NotNull(MetaProperties.Read(_storage, "/b"));
    }

    [Fact]
    public void One_directory_by_two_names_is_refused_and_so_is_a_copy()
    {
        Assert.Contains("are one directory", Assert.Throws<LogDirectoryException>(() => Open("/a,/a/")).Message, StringComparison.Ordinal);
        _storage.CreateDirectory("/b");
        _storage.WriteAllBytes("/b/meta.properties", _storage.ReadAllBytes("/a/meta.properties")!, flush: false);

        Assert.Contains("one is a copy", Assert.Throws<LogDirectoryException>(() => Open("/a,/b")).Message, StringComparison.Ordinal);

        using LogManager manager = Open("/a", "/a/");
        Assert.Same(manager.Directories[0], manager.MetadataDirectory);
    }

    [Fact]
    public void A_symbolic_link_to_a_log_directory_is_that_directory()
    {
        SystemFeatures.RequireSymbolicLinks();
        DirectoryInfo root = Directory.CreateTempSubdirectory("compat-links-");
        try
        {
            Assert.SkipUnless(Capabilities.HasFileIdentities, "This system cannot tell that two paths lead to one file.");
            string directory = root.CreateSubdirectory("a").FullName;
            string link = Path.Combine(root.FullName, "link");
            Directory.CreateSymbolicLink(link, directory);
            LogContext context = new(new FileSystemStorage(), _time, new Random(1), NullLogger.Instance);
            LogManagerOptions options = new() { LogDirs = [directory], MetadataLogDir = link, ClusterId = "cluster", NodeId = 1 };
            using (LogManager manager = LogManager.Open(context, options))
            {
                Assert.Same(manager.Directories[0], manager.MetadataDirectory);
            }

            Assert.Throws<LogDirectoryException>(() => LogManager.Open(context, options with { LogDirs = [directory, link] }));
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    [Fact]
    public void A_directory_of_the_metadata_log_alone_has_its_own_id_and_one_user()
    {
        Uuid id;
        using (LogManager manager = Open("/a", "/m"))
        {
            id = manager.MetadataDirectory.DirectoryId;
            Assert.NotEqual(manager.Directories[0].DirectoryId, id);
            Assert.Throws<LogDirectoryException>(() => Open("/b", "/m"));
        }

        // It stays the same with another log directory.
        using LogManager next = Open("/b", "/m");
        Assert.Equal(id, next.MetadataDirectory.DirectoryId);
    }

    private LogManager Open(string directories, string? metadata = null, bool isAmongOthers = false) => LogManager.Open(
        new LogContext(_storage, _time, new Random(++_processes), NullLogger.Instance),
        new LogManagerOptions { LogDirs = directories.Split(','), MetadataLogDir = metadata, HasOtherNodes = isAmongOthers, ClusterId = "cluster", NodeId = 1 });
}
