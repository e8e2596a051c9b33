using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using Compat.Checking.Inputs;
using Compat.Checking.Setup;
using Compat.Operations.Repeating;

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

    [Theory]
    [InlineData(true, 3)]
    [InlineData(false, 1)]
    public void One_key_reaches_every_partition_if_it_may_be_spread(bool spreads, int partitions) =>
        Assert.Equal(partitions, InputPlan.Create([1], partitions: 3, spreads).DistinctBy(input => input.Partition).Count());

    [Theory]
    [InlineData(">>>???")]
    [InlineData(">>>???.")]
    [InlineData(">>>???..")]
    public void Ids_are_found_in_encoded_bytes(string prefix)
    {
        var ids = new InputIds(new Random(1));
        byte[] bytes = Encoding.UTF8.GetBytes(prefix + ids.Add(7).Id);
        string[] envelopes =
        [
            JsonSerializer.Serialize(Convert.ToBase64String(bytes)),
            Base64Url.EncodeToString(bytes),
            $@"\x{Convert.ToHexString(bytes)}",
            $"[{string.Join(", ", bytes)}]",
        ];
        Assert.All(envelopes, envelope => Assert.Equal(7, Assert.Single(ids.FindIn(envelope))));
    }
}
