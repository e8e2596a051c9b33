using Compat.Text;

namespace Compat.Log.Tests.Configuration;

public class JavaPropertiesTests
{
    [Theory]
    [InlineData("cluster.id", "plain", "cluster.id=plain\n")]
    [InlineData("a b", " c d", "a\\ b=\\ c d\n")]
    [InlineData("a", "x=y:#!\\", "a=x\\=y\\:\\#\\!\\\\\n")]
    [InlineData("a", "Z\u00fcrich\n", "a=Z\\u00FCrich\\u000A\n")]
    public void What_is_written_is_what_Java_writes_or_reads_alike_and_is_read_again(string name, string value, string expected)
    {
        string text = JavaProperties.Format([new(name, value)]);
        Assert.Equal(expected, text);
        Assert.Equal((1, name, value), Assert.Single(JavaProperties.Read(text)));
    }
}
