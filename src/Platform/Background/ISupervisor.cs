namespace Compat.Platform.Background;

/// <summary>Receives the failures of one node's background work.</summary>
public interface ISupervisor
{
    /// <summary>Logs a failure, and stops the node for <see cref="OnFailure.StopNode"/>.</summary>
    void Report(string name, OnFailure onFailure, Exception exception);
}
