using Compat.Log.Tests.Faults;
using Compat.Platform.Files;

namespace Compat.Platform.Tests.Files;

public sealed class WrittenFileTests : IDisposable
{
    private readonly TemporaryDirectory _root = new();
    private readonly FaultyStorage _storage = new(new FileSystemStorage());
    private readonly List<string> _flushed = [];

    public WrittenFileTests() => _storage.Before = (operation, path) =>
    {
        if (operation == StorageOperation.FlushDirectory)
        {
            // The names show that the flush came after their creation.
            IEnumerable<string?> names = Directory.GetFileSystemEntries(path).Select(Path.GetFileName);
            _flushed.Add(string.Join(' ', names.Order()));
        }
    };

    public static TheoryData<string> Writers => ["pending", "setting", "in place"];

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData("a/b/c", "a", "b", "c")]
    [InlineData("a/", "a")]
    [InlineData("")]
    public void Every_directory_that_got_a_new_one_is_flushed(string path, params string[] names)
    {
        _storage.CreateDirectoryDurably(Path.Combine(_root.Path, path));

        Assert.Equal(names, _flushed.Order());
    }

    [Theory]
    [MemberData(nameof(Writers))]
    public void A_written_file_is_flushed_with_its_name(string writer)
    {
        Write(writer, "file");

        Assert.Equal(["file"], _flushed);
        Assert.Equal("content", File.ReadAllText(Path.Combine(_root.Path, "file")));
    }

    [Theory]
    [MemberData(nameof(Writers))]
    public void A_failed_flush_fails_the_write(string writer)
    {
        _storage.Fault = (operation, _) => operation == StorageOperation.FlushDirectory ? new IOException("Cannot flush.") : null;

        Assert.Throws<IOException>(() => Write(writer, "file"));
    }

    [Fact]
    public void A_directory_that_may_not_be_read_still_takes_a_file()
    {
        _storage.Fault = (operation, _) => operation == StorageOperation.FlushDirectory ? new IOException("Cannot open.", Errno.AccessDenied) : null;

        Write("pending", "file");

        Assert.True(File.Exists(Path.Combine(_root.Path, "file")));
    }

    [Fact]
    public void A_write_through_a_link_flushes_the_name_of_its_target()
    {
        SystemFeatures.RequireSymbolicLinks();
        Directory.CreateDirectory(Path.Combine(_root.Path, "other"));
        File.CreateSymbolicLink(Path.Combine(_root.Path, "link"), Path.Combine(_root.Path, "other", "target"));

        Write("in place", "link");

        Assert.Equal(["target"], _flushed);
    }

    [Fact]
    public void The_new_directories_of_a_report_and_of_a_lock_are_flushed()
    {
        Write("in place", "reports/file");
        new SettingFiles { Storage = _storage }.TryLock(Path.Combine(_root.Path, "reports", "certificates", "lock"))!.Dispose();

        Assert.Equal(["reports", "file", "certificates file"], _flushed);
    }

    [Fact]
    public void A_file_for_only_this_process_is_not_flushed()
    {
        new SettingFiles { Storage = _storage, IsDurable = false }.Write(Path.Combine(_root.Path, "file"), "content"u8, isSecret: true);

        Assert.Empty(_flushed);
    }

    private void Write(string writer, string name)
    {
        string path = Path.Combine(_root.Path, name);
        switch (writer)
        {
            case "pending":
                using (var file = new PendingFile(path) { Storage = _storage })
                {
                    file.Stream.Write("content"u8);
                    file.Complete();
                }

                break;
            case "setting":
                new SettingFiles { Storage = _storage }.Write(path, "content"u8, isSecret: false);
                break;
            default:
                DurableFiles.Write(_storage, path, "content"u8);
                break;
        }
    }
}
