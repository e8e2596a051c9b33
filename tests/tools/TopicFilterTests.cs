using Compat.Tools.Framework;

namespace Compat.Tools.Tests;

public class TopicFilterTests
{
    [Theory]
    [InlineData(@"a\p{Punct}b", "a.b", "axb")]
    [InlineData(@"\Qa.b\E", "a.b", "axb")]
    [InlineData("t[a-z&&[^x]]", "ta", "tx")]
    [InlineData("t[a-c[x-z]]", "ty", "tm")]
    [InlineData("(?!__).*", "orders", "__consumer_offsets")]
    [InlineData("'orders, bills'", "bills", "orders2")]
    public void A_topic_filter_has_the_meaning_of_a_Java_pattern(string pattern, string matching, string other)
    {
        Func<string, bool> isMatch = JavaText.TopicFilter(pattern);

        Assert.True(isMatch(matching));
        Assert.False(isMatch(other));
    }
}
