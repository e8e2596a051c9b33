using Compat.Log.Files;
using Compat.Platform.Files;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests.Faults;

/// <summary>What is waited for or gone around on Windows, each beside the rule that makes it necessary.</summary>
public class WindowsStorageTests
{
    private const string Root = "/data";

    private readonly MemoryStorage _memory = new(new FakeTimeProvider());
    private readonly WindowsRules _rules;
    private readonly WindowsStorage _storage;

    public WindowsStorageTests()
    {
        _rules = new WindowsRules(_memory);
        _storage = new WindowsStorage(_rules, _rules.Wait);
        _storage.CreateDirectory(At("t-0"));
    }

    [Fact]
    public void A_directory_with_an_open_file_is_not_renamed_but_moves_aside()
    {
        _storage.WriteAllBytes(At("t-0/partition.metadata"), [1], flush: false);
        using IStorageFile open = _storage.Open(At("t-0/0.log"), StorageOpenMode.OpenOrCreate);
        open.Write([1, 2], 0);
        Assert.Throws<IOException>(() => _rules.Rename(At("t-0"), At("t-0.a-delete")));

        _storage.MoveAside(At("t-0"), At("t-0.a-delete"), LogFiles.TopicId.Name);

        Assert.False(_storage.DirectoryExists(At("t-0")));
        Assert.Equal(["0.log", "remainder"], _storage.List(At("t-0.a-delete")).Select(entry => entry.Name).Order());
        open.Write([3], 2);
        Assert.Equal([1, 2, 3], _storage.ReadAllBytes(At("t-0.a-delete/0.log")));
        Assert.Equal(TimeSpan.Zero, _rules.Waited);
    }

    [Fact]
    public void A_process_that_ends_while_a_directory_moves_aside_leaves_the_file_that_says_whose_it_was()
    {
        _storage.WriteAllBytes(At("t-0/partition.metadata"), [1], flush: false);
        for (int file = 0; file < 5; file++)
        {
            _storage.WriteAllBytes(At($"t-0/{file}.log"), [1], flush: false);
        }

        for (int change = 1; ; change++)
        {
            MemoryStorage left = _memory.Copy();
            WindowsRules rules = new(new FaultyStorage(left) { KilledAtChange = change });
            IStorageFile open = rules.Open(At("t-0/0.log"), StorageOpenMode.Existing);
            try
            {
                new WindowsStorage(rules, rules.Wait).MoveAside(At("t-0"), At("t-0.a-delete"), LogFiles.TopicId.Name);
                Assert.InRange(change, 7, 20);
                break;
            }
            catch (ProcessKilledException)
            {
                Assert.True(left.FileExists(At("t-0/partition.metadata")) || left.List(At("t-0")).Count == 0);
            }
            finally
            {
                open.Dispose();
            }
        }
    }

    [Fact]
    public void The_name_of_a_deleted_file_is_free_although_somebody_still_reads_it()
    {
        _storage.WriteAllBytes(At("t-0/0.log"), [1, 2], flush: false);
        _storage.WriteAllBytes(At("t-0/1.log"), [1, 2], flush: false);
        using IStorageFile plain = _rules.Open(At("t-0/1.log"), StorageOpenMode.Existing);
        _rules.DeleteFile(At("t-0/1.log"));
        Assert.Throws<UnauthorizedAccessException>(() => _rules.Open(At("t-0/1.log"), StorageOpenMode.OpenOrCreate));
        using IStorageFile open = _storage.Open(At("t-0/0.log"), StorageOpenMode.Existing);

        Assert.True(_storage.DeleteFile(At("t-0/0.log")));
        _storage.WriteAllBytes(At("t-0/0.log"), [9], flush: false);

        byte[] read = new byte[2];
        Assert.Equal(2, open.Read(read, 0));
        Assert.Equal([1, 2], read);
        Assert.Equal([9], _storage.ReadAllBytes(At("t-0/0.log")));
    }

    [Fact]
    public void A_scanner_is_waited_for_and_who_never_lets_go_is_named()
    {
        _rules.ScannerHolds = TimeSpan.FromSeconds(3);
        _storage.ReplaceAllText(At("checkpoint"), "text", flush: false);
        Assert.Equal("text", _storage.ReadAllText(At("checkpoint")));
        Assert.InRange(_rules.Waited.TotalSeconds, 3, 4);

        _rules.ScannerHolds = TimeSpan.FromDays(1);
        IOException exception = Assert.Throws<IOException>(() => _storage.ReplaceAllText(At("checkpoint"), "new", flush: false));
        Assert.Contains("checkpoint", exception.Message, StringComparison.Ordinal);
        Assert.InRange(_rules.Waited.TotalSeconds, 10, 15);
    }

    [Theory]
    [InlineData("con.events-0")]
    [InlineData("AUX.-0")]
    [InlineData("nul.nul.-1")]
    [InlineData("com1.x-0.0123-delete")]
    public void A_topic_may_have_the_name_of_a_device(string directory)
    {
        Assert.Throws<IOException>(() => _rules.CreateDirectory(At(directory)));

        _storage.CreateDirectory(At(directory));
        _storage.WriteAllBytes(At($"{directory}/0.log"), [1], flush: false);
        _storage.Rename(At(directory), At("prn.x-0"));

        Assert.Equal([1], _storage.ReadAllBytes(At("prn.x-0/0.log")));
        Assert.Equal(["prn.x-0", "t-0"], _storage.List(Root).Select(entry => entry.Name).Order());
        _storage.DeleteDirectory(At("prn.x-0"));
        Assert.False(_storage.DirectoryExists(At("prn.x-0")));
    }

    [Theory]
    [InlineData("con", true)]
    [InlineData("Con.log", true)]
    [InlineData("lpt9 .x", true)]
    [InlineData("com²", true)]
    [InlineData("conin$", true)]
    [InlineData("con-0", false)]
    [InlineData("com0", false)]
    [InlineData("com10", false)]
    [InlineData("console.log", false)]
    [InlineData("", false)]
    public void Devices_have_their_names_with_any_ending(string name, bool isDevice) => Assert.Equal(isDevice, WindowsPath.IsDevice(name));

    [Fact]
    public void A_path_of_more_than_260_characters_is_one_like_any_other()
    {
        string directory = At(new string('x', 249) + "-0");
        _storage.CreateDirectory(directory);
        _storage.WriteAllBytes($"{directory}/00000000000000000000.timeindex", [1], flush: false);

        Assert.Single(_storage.List(directory));
    }

    [Fact]
    public void A_lock_is_held_until_it_is_given_back()
    {
        IDisposable held = _storage.TryLock(At(".lock"))!;
        Assert.Null(_storage.TryLock(At(".LOCK")));

        held.Dispose();
        Assert.NotNull(_storage.TryLock(At(".lock")));
    }

    private static string At(string name) => Path.Combine(Root, name);
}
