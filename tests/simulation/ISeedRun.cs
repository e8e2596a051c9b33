namespace Compat.Simulation;

/// <summary>One seed of a scenario.</summary>
internal interface ISeedRun
{
    Story Story { get; }

    /// <summary>What happened, in a line.</summary>
    string Summary { get; }

    /// <summary>Runs to the end; what was wrong, or null.</summary>
    Task<string?> RunAsync();
}
