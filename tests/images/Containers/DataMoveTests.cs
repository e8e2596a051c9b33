using Compat.Images.Containers;
using Compat.Platform.Files;

namespace Compat.Images.Tests.Containers;

public sealed class DataMoveTests : IDisposable
{
    private static readonly string[] Data = ["1/meta.properties", "1/t-0/0.log", "ca.pem"];

    private readonly FileSystemStorage _storage = new();
    private readonly TemporaryDirectory _source;
    private readonly TemporaryDirectory _target;

    public DataMoveTests()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only the image moves data");
        _source = new TemporaryDirectory();
        _target = new TemporaryDirectory();
        Write(_source, Data);
    }

    private DataMove Move => new(_storage, _source.Path, _target.Path);

    [Fact]
    public void TryMove_keeps_content_times_and_other_files_and_replaces_a_partial_copy()
    {
        File.SetLastWriteTimeUtc(Path.Combine(_source.Path, Data[1]), DateTime.UnixEpoch);
        Write(_target, ".gitkeep", ".partial-copy/meta.properties");

        Assert.True(Move.TryMove());

        Assert.Equal([".gitkeep", .. Data], FilesIn(_target));
        Assert.Equal(Data[1], File.ReadAllText(Path.Combine(_target.Path, Data[1])));
        Assert.Equal(DateTime.UnixEpoch, File.GetLastWriteTimeUtc(Path.Combine(_target.Path, Data[1])));
        Assert.Empty(Directory.GetFileSystemEntries(_source.Path));
    }

    [Fact]
    public void TryMove_does_not_follow_a_link()
    {
        using TemporaryDirectory other = new();
        Write(other, "file");
        File.CreateSymbolicLink(Path.Combine(_source.Path, "link"), other.Path);

        Assert.True(Move.TryMove());

        Assert.Equal(other.Path, new FileInfo(Path.Combine(_target.Path, "link")).LinkTarget);
        Assert.Equal(["file"], FilesIn(other));
    }

    [Theory]
    [InlineData("meta.properties")]
    [InlineData("2/meta.properties")]
    [InlineData("ca.pem")]
    public void TryMove_changes_nothing_if_the_target_has_data(string file)
    {
        Write(_target, file);

        Assert.False(Move.TryMove());

        Assert.Equal(Data, FilesIn(_source));
        Assert.Equal([file], FilesIn(_target));
    }

    [Fact]
    public void TryMove_leaves_the_data_of_a_running_broker()
    {
        using IDisposable? broker = _storage.TryLock(Path.Combine(_source.Path, "1", ".lock"));

        Assert.Throws<IOException>(() => Move.TryMove());

        Assert.Equal(Data, FilesIn(_source));
    }

    [Fact]
    public void TryMove_to_a_full_volume_fails_and_keeps_the_source()
    {
        var move = new DataMove(_storage, _source.Path, _target.Path)
        {
            CopyFile = (from, to) =>
            {
                File.Copy(from, to);
                if (FilesIn(_target).Length == Data.Length)
                {
                    throw new IOException("No space left on device");
                }
            },
        };

        Assert.Throws<IOException>(() => move.TryMove());

        Assert.Equal(Data, FilesIn(_source));
        Assert.Empty(FilesIn(_target));
    }

    [Fact]
    public void Resume_publishes_the_rest_of_a_whole_copy()
    {
        Write(_target, ".whole-copy/1/meta.properties", ".whole-copy/1/t-0/0.log", "ca.pem");

        Move.Resume();

        Assert.Equal(Data, FilesIn(_target));
        Assert.Equal(Data, FilesIn(_source));
    }

    public void Dispose()
    {
        _source.Dispose();
        _target.Dispose();
    }

    private static void Write(TemporaryDirectory directory, params string[] files)
    {
        foreach (string file in files)
        {
            string path = Path.Combine(directory.Path, file);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, file);
        }
    }

    private static string[] FilesIn(TemporaryDirectory directory) =>
    [
        .. Directory.GetFiles(directory.Path, "*", SearchOption.AllDirectories)
            .Where(path => Path.GetFileName(path) != ".lock")
            .Select(path => Path.GetRelativePath(directory.Path, path))
            .Order(StringComparer.Ordinal),
    ];
}
