using Compat.LoadTesting;
using Confluent.Kafka;

namespace Compat.Load.Workloads;

/// <summary>A step sends a sample to the user's application and waits for its output. Both topics belong to the user.</summary>
public sealed class ApplicationWorkload(LoadTarget target, LoadOptions options) : Workload(target, options)
{
    private ApplicationStep? _step;
    private OutputCounts? _counts;
    private long _lastNumber = -1;
    private string? _lastFailure;

    protected override int WarmUpSteps => 1;

    public override string? Describe(bool hasPassed) => _counts is null ? null : $"{_counts} (warm-up included)";

    protected override async Task ConnectAsync()
    {
        ApplicationSamples samples = Options.Samples!;
        var input = new InputTopic<byte[]?, byte[]?>(samples.Topic, id => samples.Create(long.Parse(id)))
        {
            NewId = () => $"{Interlocked.Increment(ref _lastNumber)}",
            PartitionOf = id => samples.PartitionOf(long.Parse(id)),
            Configure = producer => producer.SetLogHandler(LoadTarget.IgnoreLog),
        };
        var output = new OutputTopic<byte[]?, byte[]?>(Options.OutputTopic!, record => samples.FindIn(record).Select(number => $"{number}"))
        {
            Configure = consumer => consumer.SetLogHandler(LoadTarget.IgnoreLog),
        };
        try
        {
            _step = Own(await ApplicationStep.StartAsync(Target.Configure(new ClientConfig()), input, output, Options.Timeout));
        }
        catch (Exception exception) when (exception is ArgumentException or InvalidOperationException or FormatException)
        {
            throw new LoadException(ExitCode.BadOptions, exception.Message);
        }
    }

    protected override async Task<StepResult> ExecuteAsync()
    {
        StepOutcome outcome = await _step!.RunAsync();
        if (!outcome.IsOk)
        {
            _lastFailure = outcome.Message;
        }

        return new StepResult(outcome.IsOk, outcome.Status, Message: outcome.Message);
    }

    /// <summary>NBomber's statistics may lack the steps that end after the scenario, and a missing output always takes longest.</summary>
    protected override async Task<IReadOnlyList<string>> CheckRecordsAsync()
    {
        _counts = await _step!.CountAsync();
        long failed = _counts.Missing + _counts.NotSent;
        long all = failed + _counts.Received;
        return 100.0 * failed > Options.MaxFailedPercent * all ? [$"{failed} of {all} inputs got no output. {_lastFailure}"] : [];
    }
}
