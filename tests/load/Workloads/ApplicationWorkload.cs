using Compat.LoadTesting;
using Compat.Operations.Records;
using Compat.Operations.Values;
using Compat.Schemas.Remote;
using Confluent.Kafka;

namespace Compat.Load.Workloads;

/// <summary>A step sends a sample to the user's application and waits for its output. Both topics belong to the user.</summary>
public sealed class ApplicationWorkload(LoadTarget target, LoadOptions options) : Workload(target, options)
{
    private ApplicationStep? _step;
    private SampleEncoder? _encoder;
    private OutputRate? _rate;
    private OutputCounts? _counts;
    private long _lastNumber = -1;
    private string? _lastFailure;

    public override bool HasFailed => _lastFailure is not null && Options.MaxFailedPercent == 0;

    protected override int WarmUpSteps => 1;

    public override string? Describe(bool hasPassed)
    {
        string throughput = _rate?.PerSecond is { } rate ? $"; throughput: {rate:0.#} answered inputs/s" : "";
        return _counts is null ? null : $"{_counts} (warm-up included){throughput}";
    }

    protected override async Task ConnectAsync()
    {
        ApplicationSamples samples = Options.Samples!;
        var input = new InputTopic<byte[]?, byte[]?>(samples.Topic, id => samples.Create(long.Parse(id), _encoder))
        {
            NewId = () => $"{Interlocked.Increment(ref _lastNumber)}",
            PartitionOf = id => samples.PartitionOf(long.Parse(id)),
            Configure = producer => producer.SetLogHandler(LoadTarget.IgnoreLog),
        };
        var output = new OutputTopic<byte[]?, byte[]?>(Options.OutputTopic!, FindIds)
        {
            Configure = consumer => consumer.SetLogHandler(LoadTarget.IgnoreLog),
        };
        try
        {
            _step = Own(await ApplicationStep.StartAsync(Target.Configure(new ClientConfig()), input, output, Options.Timeout));
            PrepareEncoding(samples);
        }
        catch (RegistryClientException exception)
        {
            throw new LoadException(ExitCode.Unavailable, $"--registry: {exception.Message}");
        }
        catch (LineException exception)
        {
            throw new LoadException(ExitCode.BadOptions, $"--input, line {exception.Line}: {exception.Reason}");
        }
        catch (Exception exception) when (exception is ArgumentException or InvalidOperationException or FormatException)
        {
            throw new LoadException(ExitCode.BadOptions, exception.Message);
        }
    }

    protected override async Task<StepResult> ExecuteAsync()
    {
        _rate?.AddInput();
        StepOutcome outcome = await _step!.RunAsync();
        if (outcome.IsOk)
        {
            _rate?.AddOutput();
        }
        else
        {
            _lastFailure = outcome.Message;
        }

        // The measurement begins after the warm-up step, which runs alone.
        _rate ??= new OutputRate(TimeProvider.System);
        return new StepResult(outcome.IsOk, outcome.Status, Message: outcome.Message);
    }

    /// <summary>NBomber's statistics may lack the steps that end after the scenario, and a missing output always takes longest.</summary>
    protected override async Task<IReadOnlyList<string>> CheckRecordsAsync()
    {
        _counts = await _step!.CountAsync();
        long failed = _counts.Missing + _counts.NotSent;
        long all = failed + _counts.Received;
        if (100.0 * failed <= Options.MaxFailedPercent * all)
        {
            return [];
        }

        return [$"{failed} of {all} inputs got no output. {_lastFailure}", .. await _step.ExplainMissingAsync(FindIds)];
    }

    private IEnumerable<string> FindIds(Message<byte[]?, byte[]?> record) =>
        Options.Samples!.FindIn(record, sent: Interlocked.Read(ref _lastNumber) + 1).Select(number => $"{number}");

    private void PrepareEncoding(ApplicationSamples samples)
    {
        StoredSample? stored = LatestRecords.Read(Target, samples.Topic, Options.Timeout);
        if (Options.RegistryUrl is { } url)
        {
            _encoder = Own(new SampleEncoder(url, samples, stored, text => Warn?.Invoke(text)));

            // A sample that does not fit must fail before anything is sent.
            samples.CopyEach().ToList().ForEach(_encoder.Encode);
        }
        else if (!samples.IsDeclaredText)
        {
            Warn?.Invoke($"{DoubtAboutText(samples.Topic, stored)} If the topic has a schema, its consumers may fail; add --registry URL. "
                + "To confirm text, put \"valueFormat\": \"text\" beside each sample's \"value\".");
        }
    }

    // Stored text proves nothing, because an earlier run may have written it.
    private static string DoubtAboutText(string topic, StoredSample? stored)
    {
        return stored is null
            ? $"No record of {topic} could be read to learn its format. The samples are sent as written."
            : WarningOf(isKey: false) ?? WarningOf(isKey: true) ?? $"The samples are sent to {topic} as written.";

        string? WarningOf(bool isKey) => TopicFormat.Decide(registry: null, topic, isKey, stored: stored).Doubt;
    }
}
