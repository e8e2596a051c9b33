using Compat.Checking.Histories;
using Compat.Checking.Scenarios;
using Compat.Checking.Setup;
using Compat.Checking.Verdicts;

namespace Compat.Checking.Tests;

/// <summary>Histories of four committed inputs with one key. Inputs 0 and 2 are copies of one sample, and 1 and 3 of another.</summary>
internal static class Planted
{
    public static CheckOptions Options { get; } = new()
    {
        Command = ["app"],
        Input = "orders.jsonl",
        Variables = (_, _) => new Dictionary<string, string>(),
        Artifacts = "",
        Repeat = scenario => scenario,
    };

    public static ClientFacts Client { get; } = new() { Group = "billing", Acks = -1, Reads = ["orders"], Writes = ["invoices"] };

    public static History Complete => Outputs(0, 1, 2, 3);

    /// <summary>A run whose output topic has the ids of the given inputs, in that order.</summary>
    public static History Outputs(params int[] inputs) => new()
    {
        InputTopic = "orders",
        Inputs = [.. Enumerable.Range(0, 4)
            .Select(number => new Input(number, number % 2, 0, number) { Key = "a", State = InputState.Committed })],
        Sightings = [.. inputs.Select((input, offset) => new Sighting(input, "invoices", 0, offset, TimeSpan.Zero))],
        Client = Client,
        HasFaultHit = true,
        Settle = TimeSpan.FromSeconds(30),
    };

    public static History Change(this History history, int number, Func<Input, Input> change) =>
        history with { Inputs = [.. history.Inputs.Select(input => input.Number == number ? change(input) : input)] };

    public static History Uncommitted(this History history, int number) =>
        history.Change(number, input => input with { State = InputState.Uncommitted });

    public static History AlsoIn(this History history, string topic, params int[] inputs) =>
        history with { Sightings = [.. history.Sightings, .. inputs.Select(input => new Sighting(input, topic, 0, input, TimeSpan.Zero))] };

    public static List<Finding> Judged(
        this History history, string scenario = "evicted", History? baseline = null, CheckOptions? options = null)
    {
        options ??= Options;
        Reading reading = Scenario.All.Single(each => each.Name == scenario).Reading;
        return new Judge(history, new Baseline(baseline ?? Complete with { Client = history.Client }, options), reading, options).Decide();
    }
}
