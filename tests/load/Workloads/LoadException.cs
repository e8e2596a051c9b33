namespace Compat.Load.Workloads;

/// <summary>Ends the load test with a message and an exit code.</summary>
public sealed class LoadException(ExitCode exitCode, string message) : Exception(message)
{
    public ExitCode ExitCode { get; } = exitCode;
}
