namespace Compat.Coordination.Runtime;

/// <summary>
/// A response that may be released when its records are appended. Whatever relies on it must wait for
/// <see cref="CoordinatorRuntime.WaitForEarlyResponsesAsync"/> before it promises anything.
/// </summary>
internal interface IEarlyResponse
{
    /// <summary>Whether this response does not wait for a commit.</summary>
    bool IsEarly { get; }
}
