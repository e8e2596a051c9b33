using Compat.Coordination.Logs;

namespace Compat.Coordination.Groups.Common;

/// <summary>A request of a group API with its context.</summary>
internal readonly record struct GroupCall<TRequest>(TRequest Request, GroupRequestContext Context)
{
    /// <summary>For a commit, the committed end of each partition's log in request order; null where it is unknown.</summary>
    public LogPosition?[]? LogEnds { get; init; }
}
