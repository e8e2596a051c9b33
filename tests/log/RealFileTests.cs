using Compat.Platform.Files;
using Compat.Platform.Processes;

namespace Compat.Log.Tests;

public class RealFileTests
{
    [Fact]
    public void A_log_on_real_files_survives_restart_crash_roll_and_deletion()
    {
        using var root = new TemporaryDirectory();
        IStorage storage = HostMachine.CreateStorage();
        LogFixture fixture = new(storage, root: root.Path);
        fixture.AppendValues("a", "b");
        fixture.Log.Roll();
        fixture.AppendValues("c");
        fixture.Log.Flush();
        fixture.Restart();
        fixture.AppendValues("d");

        Assert.Equal([(0, "a"), (1, "b"), (2, "c"), (3, "d")], fixture.ReadAll());
        Assert.Equal(4, fixture.Log.LogEndOffset);

        // Another view of the same files, as after a kill.
        LogFixture killed = new(storage, root: root.Path, isClean: false);
        Assert.Equal([(0, "a"), (1, "b"), (2, "c"), (3, "d")], killed.ReadAll());
        fixture.Log.Abandon();
        killed.Log.Delete();
        Assert.False(Directory.Exists(fixture.Directory));
    }
}
