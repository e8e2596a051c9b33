using Compat.Client.Admin;
using Compat.Tools.Tests;

namespace Compat.Operations.Tests.EntryPoints;

public class JavaPatternTests(SharedKafka shared)
{
    [Theory]
    [InlineData(@"\Qa.b\E", "a.b", "axb")]
    [InlineData(@"a\p{Punct}b", "a.b", "axb")]
    [InlineData("[a-z&&[^x]]", "y", "x")]
    [InlineData("(?!old).*", "recent", "old")]
    [InlineData("orders", "orders", "orders2")]
    public async Task A_Java_pattern_selects_the_same_topics_in_every_tool(string suffix, string matching, string other)
    {
        string prefix = Names.Unique("t") + "-";
        string pattern = prefix + suffix;
        foreach (string name in new[] { other, matching })
        {
            await shared.Kafka.CreateTopicAsync(prefix + name);
            await shared.Kafka.Topic(prefix + name).ProduceAsync(null, name, partition: 0);
        }

        ToolResult topics = await shared.RunAsync("topics", "--list", "--topic", pattern);
        ToolResult offsets = await shared.RunAsync("get-offsets", "--topic", pattern);
        await shared.RunAsync("console-consumer", "--include", pattern, "--group", prefix, "--from-beginning", "--max-messages", "1");

        // The consumer commits an offset for each partition that it was assigned.
        await using var setup = new GroupSetup(shared.Kafka);
        Assert.Equal(prefix + matching, Assert.Single(await setup.Client.CommittedOffsetsAsync(prefix)).Key.Topic);
        Assert.Equal($"{prefix}{matching}\n", topics.Succeeded());
        Assert.Equal($"{prefix}{matching}:0:1\n", offsets.Succeeded());
    }
}
