namespace Compat.Images.Tests.Containers;

/// <summary>Directories that tests mount.</summary>
internal static class Volumes
{
    /// <summary>Gives a directory and its content an owner, and returns its path. Only the owner may write to it.</summary>
    public static async Task<string> CreateAsync(TemporaryDirectory directory, string owner)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can change an owner");
        Assert.Equal(0, (await ChildProcess.RunAsync("sh", ["-c", "chmod 755 \"$0\" && chown -R \"$1:$1\" \"$0\"", directory.Path, owner]))?.ExitCode);
        return directory.Path;
    }
}
