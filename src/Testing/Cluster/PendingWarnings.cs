namespace Compat.Testing.Cluster;

/// <summary>A warning. One that does not fail a strict test is advisory.</summary>
internal sealed record TestWarning(string Text, bool FailsStrict)
{
    /// <summary>The release of a held request. The warning fails a strict test that ends without it.</summary>
    public Task? Release { get; init; }
}

/// <summary>The warnings since the last report. It is thread-safe.</summary>
/// <param name="limit">The most warnings of each kind, so that advisory ones cannot displace one that fails a strict test.</param>
internal sealed class PendingWarnings(int limit)
{
    private readonly Lock _lock = new();
    private List<TestWarning> _warnings = [];

    public List<string> Texts
    {
        get
        {
            lock (_lock)
            {
                return _warnings.ConvertAll(warning => warning.Text);
            }
        }
    }

    public void Add(TestWarning warning)
    {
        lock (_lock)
        {
            List<TestWarning> sameKind = _warnings.FindAll(each => each.FailsStrict == warning.FailsStrict);
            if (sameKind.Count > limit || sameKind.Exists(each => each.Text == warning.Text))
            {
                return;
            }

            string kind = warning.FailsStrict ? "warnings" : "advisory warnings";
            _warnings.Add(sameKind.Count < limit ? warning : warning with { Text = $"There are more than {limit} {kind}. The rest are left out." });
        }
    }

    /// <summary>Call it at the end of a test, before the cleanup releases all requests.</summary>
    public void NoteUnreleasedHolds()
    {
        lock (_lock)
        {
            _warnings = _warnings.ConvertAll(warning => warning.Release is { IsCompleted: false } ? warning with { FailsStrict = true } : warning);
        }
    }

    public List<TestWarning> Take()
    {
        lock (_lock)
        {
            List<TestWarning> taken = _warnings;
            _warnings = [];
            return taken;
        }
    }
}
