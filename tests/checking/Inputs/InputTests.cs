using Compat.Checking.Inputs;
using Compat.Checking.Setup;

namespace Compat.Checking.Tests.Inputs;

public sealed class InputTests
{
    [Theory]
    [InlineData("", "has no records")]
    [InlineData("{\"value\": \"{id}\"}\n{\"value\": \"7\"}", "line 2: the record has no placeholder")]
    [InlineData("{\"value\": \"{id}\"}\n{\"value\": ", "line 2")]
    [InlineData("{\"value\": \"{id}\"}\n{\"topic\": \"other\", \"value\": \"{id}\"}", "both orders and other")]
    public void Unusable_samples_are_refused_with_their_line(string text, string message) =>
        Assert.Contains(message, Assert.Throws<CheckException>(() => new Samples("orders.jsonl", text)).Message);

    [Fact]
    public void Ids_are_found_in_any_case_but_not_inside_numbers_or_from_other_runs()
    {
        var ids = new InputIds(new Random(1));
        Placeholders values = ids.Add(7);
        string[] outputs =
            [$"x{values.Id}0", values.Uuid.ToUpperInvariant(), Guid.Parse(values.Uuid).ToString("N"), $"n={values.Number}.0"];
        Assert.All(outputs, output => Assert.Equal(7, Assert.Single(ids.FindIn(output))));
        Assert.Empty(ids.FindIn($"{values.Number}000 {Placeholders.Create(new Random(2))}"));
    }

    [Fact]
    public void Every_wave_reaches_every_partition_and_a_keyed_sample_keeps_its_own()
    {
        List<PlannedInput> plan = InputPlan.Create([2, null], partitions: 3);
        Assert.All(plan.Chunk(InputPlan.Wave), wave => Assert.Equal([0, 1, 2], wave.Select(input => input.Partition).Order()));
        Assert.Equal([2], plan.Where(input => input.Sample == 0).Select(input => input.Partition).Distinct());
    }
}
