using Compat.Testing.Cluster;
using Compat.Testing.Traffic;

namespace Compat.Testing;

/// <summary>Signs that a test may pass without checking what it means to check.</summary>
public sealed partial class TestKafka
{
    /// <summary>The most warnings of each kind that a cluster keeps. One further line says that there were more.</summary>
    internal const int MaxWarnings = 100;

    private readonly PendingWarnings _warnings = new(MaxWarnings);
    private readonly MissedFaults _missedFaults = new();

    /// <summary>
    /// Signs that a test may pass for the wrong reason, such as a fault without a hit. <see cref="ReportWarnings"/> removes them.
    /// </summary>
    public IReadOnlyList<string> Warnings =>
        [.. _warnings.Texts, .. _missedFaults.Describe(this, forgets: false), .. DiskWarnings, .. LateRecords.DescribeRead(forgets: false)];

    /// <summary>Whether the cluster was created with an option that makes warnings fail.</summary>
    internal bool IsStrict => _options.Strict || _options.WarningsAsErrors;

    /// <summary>Overrides <see cref="IsStrict"/> for the waits of one call. A fixture can be strict on a cluster that is not.</summary>
    internal AsyncLocal<bool?> IsCallStrict { get; } = new();

    /// <summary>Finds the warnings that single requests cause.</summary>
    internal RequestWarnings RequestWarnings { get; }

    private IEnumerable<string> DiskWarnings => Brokers
        .Where(broker => !broker.Machine.Disk.IsBroken && broker.HasOfflineDisk)
        .Select(broker => $"Broker {broker.Id} does not use its repaired disk. Restart it after the repair.");

    /// <summary>
    /// Passes the warnings to <see cref="TestKafkaOptions.OnWarning"/>. <see cref="ResetAsync"/> and <see cref="DisposeAsync"/> call it.
    /// </summary>
    /// <exception cref="KafkaAssertionException">
    /// <see cref="TestKafkaOptions.Strict"/> or <see cref="TestKafkaOptions.WarningsAsErrors"/> applies to a warning;
    /// or an unwanted record has arrived late, and was never expected.
    /// </exception>
    public void ReportWarnings() => ReportWarningsAfter(Interlocked.Exchange(ref _lastFailure, null)?.Message);

    internal List<string> TakeWarnings() => TakeWarnings(isStrict: null, areErrors: null).ConvertAll(warning => warning.Text);

    /// <summary>Removes the warnings, and returns or throws them.</summary>
    /// <param name="isStrict">Overrides <see cref="TestKafkaOptions.Strict"/>.</param>
    /// <param name="areErrors">Overrides <see cref="TestKafkaOptions.WarningsAsErrors"/>.</param>
    internal List<TestWarning> TakeWarnings(bool? isStrict, bool? areErrors)
    {
        CollectWarnings();
        RequestWarnings.Forget();
        Consumers.Inputs.Clear();
        List<TestWarning> taken = _warnings.Take();
        List<string> failures = LateRecords.TakeFailures();
        if (failures.Count > 0 || taken.Exists(Fails))
        {
            throw new KafkaAssertionException(string.Join('\n', failures.Concat(taken.Select(warning => warning.Text))));
        }

        return taken;

        bool Fails(TestWarning warning) => (areErrors ?? _options.WarningsAsErrors) || (warning.FailsStrict && (isStrict ?? _options.Strict));
    }

    /// <summary>Adds an advisory warning, which fails no strict test. Every new warning uses this method.</summary>
    internal void Warn(string message) => AddWarning(new TestWarning(message, FailsStrict: false));

    /// <summary>Adds a warning that fails a strict test. The set of these is fixed, because another one would fail existing tests.</summary>
    internal void WarnStrictly(string message) => AddWarning(new TestWarning(message, FailsStrict: true));

    /// <summary>The limit of a wait that ends with <see cref="WarnStrictly"/>. Giving up early would only fail a strict test sooner.</summary>
    internal TimeSpan LimitBeforeStrictWarning(TimeSpan lenient) => (IsCallStrict.Value ?? IsStrict) ? Patience.Default : LimitBeforeWarning(lenient);

    /// <summary>The limit of a wait that ends with <see cref="Warn"/>.</summary>
    internal TimeSpan LimitBeforeWarning(TimeSpan lenient) => _options.WarningsAsErrors ? Patience.Default : lenient;

    internal void AddWarning(TestWarning warning) => _warnings.Add(warning);

    private void CollectWarnings()
    {
        foreach (string warning in _missedFaults.Describe(this, forgets: true).Concat(DiskWarnings))
        {
            WarnStrictly(warning);
        }

        LateRecords.DescribeRead(forgets: true).ForEach(Warn);
        _warnings.NoteUnreleasedHolds();
    }
}
