namespace Compat.Load.Workloads;

public enum ExitCode
{
    Passed = 0,

    /// <summary>A scenario missed a threshold or failed a check.</summary>
    Failed = 1,

    BadOptions = 2,

    /// <summary>The brokers are unreachable, or a scenario could not start on them.</summary>
    Unavailable = 3,
}
