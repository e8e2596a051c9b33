namespace Compat.Testing;

// Warnings: signs that a test may pass without checking what it means to check.
public sealed partial class TestKafka
{
    /// <summary>The most warnings that a cluster keeps. One further line says that there were more.</summary>
    internal const int MaxWarnings = 100;

    private readonly List<string> _warnings = [];

    /// <summary>Signs that a test may have passed for the wrong reason, oldest first. The first 100 different ones are kept.</summary>
    public IReadOnlyList<string> Warnings
    {
        get
        {
            lock (_warnings)
            {
                return [.. _warnings];
            }
        }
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
}
