using Compat.Platform.Processes;

namespace Compat.Platform.Tests;

public sealed class DataHomeTests
{
    [Theory]
    [InlineData("/named", "/named")]
    [InlineData("relative", "relative")]
    [InlineData("", "/system")]
    public void The_variable_replaces_the_folder_of_the_system(string value, string expected)
    {
        Dictionary<string, string> environment = new() { ["COMPAT_DATA_HOME"] = value };

        HostProfile profile = HostProfile.Detect(environment, _ => false, Path.GetFullPath("/system"));

        Assert.Equal(Path.Combine(Path.GetFullPath(expected), "compat", "data"), profile.DataDirectory);
    }
}
