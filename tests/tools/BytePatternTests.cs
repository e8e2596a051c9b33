using System.Text;
using Compat.Tools.Producing;

namespace Compat.Tools.Tests;

public sealed class BytePatternTests
{
    [Fact]
    [Trait("Needs", "Time")]
    public void Separator_that_backtracks_without_end_fails_with_the_name_of_its_property()
    {
        var pattern = new BytePattern("headers.separator", "(a|aa)+$");

        var error = Assert.Throws<FormatException>(() => pattern.Split(Encoding.UTF8.GetBytes(new string('a', 200) + "b")));

        Assert.StartsWith("headers.separator took more than", error.Message, StringComparison.Ordinal);
    }
}
