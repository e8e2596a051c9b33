namespace Compat.Load.Workloads;

/// <summary>The result of one step. NBomber's report counts the steps by <paramref name="Status"/>.</summary>
public readonly record struct StepResult(bool IsOk, string Status, long Bytes = 0, string Message = "");
