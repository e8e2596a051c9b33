using Compat.Testing.Tests.Clients;
using Compat.Testing.Tests.Recipes;

namespace Compat.Testing.Tests.Flakes;

[Trait("Needs", "Time")]
public class FlakeCommandTests
{
    private static readonly Recipe Passing = new((_, _) => Task.CompletedTask, [new(Defect.BillsTwice, "a duplicate")]);
    private static readonly Recipe Failing = Passing with { Test = (_, _) => throw new InvalidOperationException("planted") };

    private readonly StringWriter _output = new();

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task The_recipes_pass_on_shared_clusters()
    {
        int exitCode = await FlakeCommand.RunAsync(["--rounds", "4", "--quick", "--seed", $"{TestSeeds.One(1)}"], _output, _output);

        Assert.True(exitCode == 0, _output.ToString());
    }

    [Fact]
    public async Task A_failure_counts_once_and_the_round_continues()
    {
        Assert.Equal(1, await FlakeCommand.MeasureAsync(new FlakeOptions(Rounds: 1), [Failing, Passing, Failing], _output));

        Assert.Contains("planted", _output.ToString());
        Assert.Contains("2 of 3 verdicts were wrong", _output.ToString());
    }

    [Fact]
    public async Task A_twin_that_passes_or_fails_for_another_cause_is_a_wrong_verdict()
    {
        Assert.Equal(1, await FlakeCommand.MeasureAsync(new FlakeOptions(Rounds: 1, RunsTwins: true), [Passing, Failing], _output));

        Assert.Contains("2 of 2 verdicts were wrong", _output.ToString());
    }

    [Fact]
    public void Twenty_rounds_combine_every_style_with_every_separation()
    {
        IEnumerable<Round> rounds = Round.Plan(new FlakeOptions(Rounds: 20), GuideRecipes.All);

        Assert.Equal(ShopStyle.All.Length * Enum.GetValues<Separation>().Length, rounds.DistinctBy(round => (round.Style, round.Separation)).Count());
    }

    [Theory]
    [InlineData("--rounds 0", "--rounds needs a number")]
    [InlineData("--seed", "--seed needs a number")]
    [InlineData("--pause", "There is no option --pause")]
    public async Task Wrong_arguments_are_refused(string arguments, string message)
    {
        Assert.Equal(2, await FlakeCommand.RunAsync(arguments.Split(' '), TextWriter.Null, _output));

        Assert.Contains(message, _output.ToString());
    }
}
