using Compat.Log.Configuration;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

/// <summary>Topics whose names a platform takes for one, or for a device.</summary>
public class LogNamesTests
{
    private static readonly TopicPartition Upper = new("Orders", 0);
    private static readonly TopicPartition Lower = new("orders", 0);
    private static readonly TopicPartition Device = new("con.events", 3);

    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
    private readonly MemoryStorage _files;

    public LogNamesTests() => _files = new MemoryStorage(_time);

    [Fact]
    public void Topics_that_differ_in_case_have_logs_of_their_own_there_and_after_a_move_to_Linux()
    {
        using (LogManager manager = Open(isWindows: true))
        {
            Append(manager, Lower, "lower");
            Append(manager, Upper, "upper");
            Append(manager, Device, "device");
            Assert.Equal(["Orders-00", "con.events-3", "orders-0"], Names());
        }

        foreach (bool isWindows in (bool[])[true, false])
        {
            using LogManager again = Open(isWindows);
            again.LoadLogs(_ => LogConfig.Default);
            Assert.Equal(["lower", "upper", "device"], [Read(again, Lower), Read(again, Upper), Read(again, Device)]);
        }

        Assert.Equal(["Orders-00", "con.events-3", "orders-0"], Names());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_name_that_was_given_up_is_taken_by_the_next_and_never_by_two(bool isRestarted)
    {
        LogManager manager = Open(isWindows: true);
        Append(manager, Lower, "first");
        Append(manager, Upper, "upper");
        Assert.True(manager.Delete(Lower));
        if (isRestarted)
        {
            manager.Close();
            manager = Open(isWindows: true);
            manager.LoadLogs(_ => LogConfig.Default);
        }

        Append(manager, Lower, "second");
        Assert.True(manager.Delete(Upper));
        Append(manager, Upper, "upper again");

        Assert.Equal(["second", "upper again"], [Read(manager, Lower), Read(manager, Upper)]);
        Assert.Equal(2, Names().Distinct(StringComparer.OrdinalIgnoreCase).Count());
        manager.Dispose();
    }

    [Fact]
    public void Files_of_Windows_as_they_are_fail_at_a_device_name_but_not_at_a_deletion()
    {
        using LogManager manager = Open(new WindowsRules(_files));
        Append(manager, Lower, "open");

        Assert.Throws<IOException>(() => manager.GetOrCreate(Device, default, LogConfig.Default));
        using LogManager again = Open(new WindowsRules(_files.Copy()));
        Append(again, Lower, "open");
        Assert.True(again.Delete(Lower));
    }

    private static void Append(LogManager manager, TopicPartition partition, string value) => Assert.Equal(
        ErrorCode.None, manager.GetOrCreate(partition, new Uuid(1, (ulong)value.Length), LogConfig.Default).AppendAsLeader(Batches.Of(1, value), 0).ErrorCode);

    private static string Read(LogManager manager, TopicPartition partition) =>
        manager.TryGet(partition, out PartitionLog? log) ? Assert.Single(Batches.Values(log.ReadBatches(0))).Value : "";

    private string[] Names() =>
        [.. _files.List("/data").Where(entry => entry.IsDirectory && !entry.Name.EndsWith("-delete", StringComparison.Ordinal)).Select(entry => entry.Name).Order(StringComparer.Ordinal)];

    private LogManager Open(bool isWindows) => Open(isWindows ? TestPlatform.FilesOnWindows(_files, out _) : _files);

    private LogManager Open(IStorage files) => LogManager.Open(
        new LogContext(files, _time, new Random(3), NullLogger.Instance),
        new LogManagerOptions { LogDirs = ["/data"], ClusterId = "cluster", NodeId = 1 });
}
