using Compat.Platform.Processes;

namespace Compat.Platform.Tests;

public sealed class DataHomeTests
{
    private static readonly string OfSystem = Path.GetFullPath("system");
    private static readonly string Named = Path.GetFullPath("named");

    [Fact]
    public void The_variable_moves_the_home_and_a_warning_names_the_former_data()
    {
        string former = Path.Combine(OfSystem, "compat");
        Assert.Equal(Named, With(Named).Folder);
        Assert.Contains(former, With(Named).DescribeUnusedData(path => path == former), StringComparison.Ordinal);
        Assert.Null(With(Named).DescribeUnusedData(_ => false));
    }

    [Theory]
    [InlineData("")]
    [InlineData("relative")]
    public void An_invalid_value_is_ignored(string value)
    {
        Assert.Equal(OfSystem, With(value).Folder);
        Assert.Null(With(value).DescribeUnusedData(_ => true));
    }

    [Fact]
    public void Another_spelling_of_the_system_folder_hides_nothing() => Assert.Null(With(OfSystem + "/./").DescribeUnusedData(_ => true));

    private static DataHome With(string value) => new(new Dictionary<string, string> { ["XDG_DATA_HOME"] = value }, OfSystem);
}
