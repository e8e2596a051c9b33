using Compat.Testing.Cluster;
using Compat.Testing.Traffic;

namespace Compat.Testing;

/// <summary>Signs that a test may pass without checking what it means to check.</summary>
public sealed partial class TestKafka
{
    /// <summary>The most warnings that a cluster keeps. One further line says that there were more.</summary>
    internal const int MaxWarnings = 100;

    private readonly List<string> _warnings = [];
    private readonly MissedFaults _missedFaults = new();

    /// <summary>
    /// Signs that a test may pass for the wrong reason, such as a fault without a hit. <see cref="ReportWarnings"/> removes them.
    /// </summary>
    public IReadOnlyList<string> Warnings
    {
        get
        {
            lock (_warnings)
            {
                return [.. _warnings, .. _missedFaults.Describe(this, forgets: false), .. DiskWarnings];
            }
        }
    }

    /// <summary>Finds the warnings that single requests cause.</summary>
    internal RequestWarnings RequestWarnings { get; }

    private IEnumerable<string> DiskWarnings => Brokers
        .Where(broker => !broker.Machine.Disk.IsBroken && broker.HasOfflineDisk)
        .Select(broker => $"Broker {broker.Id} does not use its repaired disk. Restart it after the repair.");

    /// <summary>
    /// Passes up to 100 warnings to <see cref="TestKafkaOptions.OnWarning"/>. <see cref="ResetAsync"/> and <see cref="DisposeAsync"/> call it.
    /// </summary>
    /// <exception cref="KafkaAssertionException">
    /// There are warnings, and <see cref="TestKafkaOptions.Strict"/> is set; or an unwanted record has arrived late, and was never expected.
    /// </exception>
    public void ReportWarnings() => TakeWarnings().ForEach(_options.OnWarning ?? TestWarnings.Show);

    /// <summary>Removes the warnings, and returns or throws them.</summary>
    /// <param name="isStrict">Overrides <see cref="TestKafkaOptions.Strict"/>.</param>
    internal List<string> TakeWarnings(bool? isStrict = null)
    {
        CollectWarnings();
        RequestWarnings.Forget();
        List<string> taken;
        lock (_warnings)
        {
            taken = [.. _warnings];
            _warnings.Clear();
        }

        if (LateRecords.TakeFailures() is { Count: > 0 } failures)
        {
            throw new KafkaAssertionException(string.Join('\n', failures.Concat(taken)));
        }

        return taken.Count > 0 && (isStrict ?? _options.Strict) ? throw new KafkaAssertionException(string.Join('\n', taken)) : taken;
    }

    /// <summary>Adds a warning for the author of the test, unless the list already has the same text.</summary>
    internal void Warn(string message)
    {
        lock (_warnings)
        {
            if (_warnings.Count > MaxWarnings || _warnings.Contains(message))
            {
                return;
            }

            _warnings.Add(_warnings.Count < MaxWarnings ? message : $"There are more than {MaxWarnings} warnings. The rest are left out.");
        }
    }

    private void CollectWarnings()
    {
        foreach (string warning in _missedFaults.Describe(this, forgets: true).Concat(DiskWarnings))
        {
            Warn(warning);
        }
    }
}
