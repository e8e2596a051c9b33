using System.Text;
using Compat.Text.Yaml;

namespace Compat.Text.Tests;

public class YamlStoreTests
{
    [Fact]
    public void A_value_takes_a_few_bytes()
    {
        const int Values = 100_000;
        long before = GC.GetAllocatedBytesForCurrentThread();

        var store = new YamlStore("a.yaml", Values);
        for (int line = 0; line < Values; line++)
        {
            store.AddScalar("a", line);
        }

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, Values, 24 * Values);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(1000)]
    public void A_map_keeps_its_order_and_finds_each_key(int count)
    {
        string[] numbers = [.. Enumerable.Range(0, count).Select(number => $"{count - number}")];

        YamlNode map = Read(string.Concat(numbers.Select(number => $"é{number}: {number}\n")));

        Assert.Equal(numbers, map.Keys.Select(key => map.ValueOf(key).Text));
        Assert.Equal(count, map.Require("é1").Line);
        Assert.Null(map.Find("é"));
    }

    [Fact]
    public void Aliases_share_a_long_text()
    {
        YamlNode list = Read($"[&a {new string('x', 100)}, *a]");

        Assert.Same(list.Items[0].Text, list.Items[1].Text);
    }

    private static YamlNode Read(string text) => Assert.Single(YamlReader.Read(Encoding.UTF8.GetBytes(text), "a.yaml"));
}
