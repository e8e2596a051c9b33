using Compat.Platform.Files;

namespace Compat.Platform.Tests;

public sealed class SettingFilesTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("compat-settings-");

    public void Dispose() => _directory.Delete(recursive: true);

    /// <summary>The link of each file leads through one link for all of them, and only that one changes.</summary>
    [Fact]
    public void A_secret_that_Kubernetes_renews_has_another_age()
    {
        SystemFeatures.RequireSymbolicLinks();
        Write("..first", "one", day: 1);
        Write("..second", "two", day: 2);
        string current = Path.Combine(_directory.FullName, "..data");
        string file = Path.Combine(_directory.FullName, "tls.pem");
        File.CreateSymbolicLink(current, "..first");
        File.CreateSymbolicLink(file, "..data/tls.pem");
        var files = new SettingFiles();
        long first = files.LastWriteTicksOf(file);
        Assert.Equal(first, files.LastWriteTicksOf(file));

        File.Delete(current);
        File.CreateSymbolicLink(current, "..second");

        Assert.NotEqual(first, files.LastWriteTicksOf(file));
        Assert.Equal("two"u8, files.Read(file));
    }

    [Fact]
    public void What_is_not_there_has_an_age_too()
    {
        var files = new SettingFiles();
        string file = Path.Combine(_directory.FullName, "later.pem");
        long before = files.LastWriteTicksOf(file);

        File.WriteAllText(file, "there");

        Assert.NotEqual(before, files.LastWriteTicksOf(file));
    }

    private void Write(string directory, string content, int day)
    {
        string file = Path.Combine(_directory.CreateSubdirectory(directory).FullName, "tls.pem");
        File.WriteAllText(file, content);
        File.SetLastWriteTimeUtc(file, new DateTime(2026, 1, day, 0, 0, 0, DateTimeKind.Utc));
    }
}
