namespace Compat.Testing.Tests.Registry;

/// <summary>The advice about a pattern has a budget. Without it, some of these tests would not end.</summary>
public sealed class LargePatternTests : IAsyncLifetime
{
    private const int Levels = 40;

    // Both records have the field "left", so that only the deepest level shows whether a branch fits.
    private const string Formula = """
        {"type":"record","name":"Add","fields":[
          {"name":"left","type":["null","Add",{"type":"record","name":"Multiply","fields":[
            {"name":"left","type":["null","Add","Multiply"]},{"name":"factor","type":"int"}]}]},
          {"name":"term","type":"int"}]}
        """;

    // An Add with the left side null and the term 1.
    private static readonly byte[] Leaf = [0, 0, 0, 0, 1, 0, 2];

    private TestKafka _kafka = null!;

    private KafkaTopic Formulas => _kafka.Topic("formulas");

    public async ValueTask InitializeAsync() => _kafka = await TestKafka.StartAsync(new TestKafkaOptions { OnWarning = _ => { } });

    public ValueTask DisposeAsync() => _kafka.DisposeAsync();

    [Theory]
    [InlineData("", "null", 0)]
    [InlineData(",\"term\":1", "null", 0)]
    [InlineData(",\"factor\":1", "null", 0)]
    [InlineData(",\"factor\":1", "{\"misspelt\":1}", 1)]
    [InlineData("", "{\"misspelt\":1}", 0)]
    public async Task The_check_of_a_deep_tree_ends_and_warns_if_the_names_select_its_branches(string member, string deepest, int warnings)
    {
        using var registry = new RegistryHttp(_kafka.SchemaRegistryUrl);
        await registry.RegisterAsync("formulas-value", Formula);
        await Formulas.ProduceBytesAsync(null, Leaf);
        string tree = Enumerable.Range(0, Levels).Aggregate(deepest, (left, _) => $$"""{"left":{{left}}{{member}}}""");

        await Formulas.ShouldNotReceiveAsync(TimeSpan.Zero, value: $$"""{"left":{{tree}}}""");

        Assert.Equal(warnings, _kafka.Warnings.Count);
    }

    [Theory]
    [InlineData(100, 1)]
    [InlineData(50_000, 0)]
    public async Task A_very_large_pattern_gets_no_advice(int names, int warnings)
    {
        await Formulas.ProduceAsync(null, """{"name_0":1}""");
        string pattern = $"{{{string.Join(',', Enumerable.Range(0, names).Select(number => $"\"name{number}\":1"))}}}";

        await Formulas.ShouldNotReceiveAsync(TimeSpan.Zero, value: pattern);

        Assert.Equal(warnings, _kafka.Warnings.Count);
    }

    [Theory]
    [InlineData(100, 1)]
    [InlineData(600_000, 0)]
    public async Task A_very_large_record_is_not_parsed_for_advice(int letters, int warnings)
    {
        await Formulas.ProduceAsync(null, $"\"{new string('a', letters)}\"");

        await Formulas.ShouldNotReceiveAsync(TimeSpan.Zero, value: "a");

        Assert.Equal(warnings, _kafka.Warnings.Count);
    }
}
