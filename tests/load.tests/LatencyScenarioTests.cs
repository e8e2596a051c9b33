using Compat.Load.CommandLine;
using Compat.Load.Model;
using Compat.Load.Scenarios;
using Compat.Testing;

namespace Compat.Load.Tests;

public class LatencyScenarioTests
{
    private const int Copies = 3;
    private const int Records = 200;

    // The cluster keeps the latest 10,000 requests of all kinds.
    private const int RecordedRequests = 9_000;

    [Fact]
    public async Task Roundtrip_with_several_copies_sends_each_record_in_its_own_request()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        var scenario = new RoundTripScenario();

        await RunAsync(scenario, kafka, rate: 0);

        Assert.Equal(0, scenario.Steps[0].Failures);
        long records = Math.Min(scenario.Steps[0].Count, RecordedRequests);
        await Eventually.True(() => kafka.Traffic.Count(request => request.Api == Api.Produce) >= records);
    }

    [Fact]
    public async Task Endtoend_with_several_copies_counts_each_record_once()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        var scenario = new EndToEndScenario();

        await RunAsync(scenario, kafka, rate: 600);

        long acknowledged = scenario.Steps[0].Count;
        Assert.InRange(scenario.Steps[1].Count, Records, acknowledged);
    }

    [Theory]
    [InlineData("false", Api.OffsetCommit)]
    [InlineData("true", Api.TxnOffsetCommit)]
    public async Task Offsets_are_committed_beside_idle_groups_that_are_created_once(string transactional, Api api)
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        var context = new LoadContext(
            kafka.BootstrapServers, Options.Parse(["--groups", "5"]), LoadSimulation.Inject(1, 0, TimeSpan.Zero, TimeSpan.Zero), CancellationToken.None);
        var scenario = new OffsetsScenario();
        await scenario.PrepareAsync(context);
        int commits = kafka.Traffic.Count(request => request.Api == Api.OffsetCommit);
        await scenario.PrepareAsync(context);
        Assert.InRange(commits, 5, int.MaxValue);
        Assert.Equal(commits, kafka.Traffic.Count(request => request.Api == Api.OffsetCommit));

        await RunAsync(scenario, kafka, rate: 0, "--transactional", transactional);

        Assert.InRange(kafka.Traffic.Count(request => request.Api == api), Records, int.MaxValue);
    }

    private static async Task RunAsync(Scenario scenario, TestKafka kafka, double rate, params string[] options)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the packaged librdkafka is looked up for Linux only");
        using var stop = new CancellationTokenSource();
        var simulation = LoadSimulation.Inject(Copies, rate, TimeSpan.Zero, TimeSpan.Zero);
        var context = new LoadContext(kafka.BootstrapServers, Options.Parse(options), simulation, stop.Token);
        await scenario.PrepareAsync(context);
        Task[] copies = [.. Enumerable.Range(0, Copies).Select(copy => Task.Run(() => scenario.RunAsync(context, copy)))];
        try
        {
            await Wait.UntilAsync(() => scenario.Steps.All(step => step.Count >= Records), () => $"{Records} records in each step");
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(copies);
        }
    }
}
