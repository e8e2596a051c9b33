using Compat.Brokers.Faults;
using Compat.Testing.Cluster;
using Compat.Testing.Records;

namespace Compat.Testing;

/// <summary>
/// The last failed assertion. An exception of the cleanup replaces it under <c>await using</c> or in a <c>finally</c>, so that exception
/// repeats it. The cleanup must still throw, because the test may have caught the assertion on purpose.
/// </summary>
public sealed partial class TestKafka
{
    private const string HiddenExceptionAdvice =
        "Under `await using`, this failure replaces any earlier exception of the test. To see both, dispose the cluster in the framework's teardown.";

    private Failure? _lastFailure;

    // A skipped test has not used its faults.
    private bool _isSkipped;

    /// <summary>Creates the exception of a failed assertion, and remembers it until the next report of the warnings.</summary>
    /// <param name="message">The message.</param>
    /// <param name="hasReport">Whether the message includes the cluster's report.</param>
    /// <param name="inner">The exception that has caused the failure.</param>
    internal KafkaAssertionException Fail(string message, bool hasReport = false, Exception? inner = null)
    {
        _lastFailure = new Failure(message.TrimEnd(), hasReport);
        return new KafkaAssertionException(message, inner);
    }

    private void NoteFault(Fault fault)
    {
        _missedFaults.Add(fault);
        if (fault.IsForRegistry)
        {
            TrafficLog.RegistryFaults.Add(fault);
        }

        FrameworkFailures.Observe(NoteThrown);
    }

    private void NoteThrown(Exception thrown)
    {
        _isSkipped = FrameworkFailures.IsSkip(thrown);
        _lastFailure = _isSkipped ? null : new Failure(thrown.Message.TrimEnd(), HasReport: false);
    }

    private static string Combine(string? earlier, string problem) =>
        earlier is null ? problem : $"{earlier}\n\nAfter this failed assertion, the test ended with:\n{problem}";

    /// <summary>Takes the last failure, with the state of the cluster before the cleanup changes it.</summary>
    private async Task<string?> DescribeLastFailureAsync()
    {
        if (Interlocked.Exchange(ref _lastFailure, null) is not { } failure)
        {
            return null;
        }

        return failure.HasReport || Warnings.Count == 0 ? failure.Message : $"{failure.Message}\n{await ClusterReport.CreateAsync(this)}";
    }

    private void ReportWarningsAfter(string? earlier)
    {
        List<string> warnings;
        try
        {
            warnings = TakeWarnings();
        }
        catch (KafkaAssertionException e) when (earlier is not null)
        {
            throw new KafkaAssertionException(Combine(earlier, e.Message));
        }

        warnings.ForEach(_options.OnWarning ?? TestWarnings.Show);
    }

    private sealed record Failure(string Message, bool HasReport);
}
