namespace Compat.Coordination.Groups.Streams;

/// <summary>The tasks of a subtopology in one role. Together with a partition it identifies one task, so a partition set can hold a member's whole assignment.</summary>
/// <param name="Role">The member's role for the task.</param>
/// <param name="Subtopology">The subtopology's id.</param>
internal readonly record struct TaskKey(TaskRole Role, string Subtopology) : IComparable<TaskKey>
{
    /// <summary>Orders by role, then by subtopology.</summary>
    public int CompareTo(TaskKey other) => Role == other.Role ? string.CompareOrdinal(Subtopology, other.Subtopology) : Role - other.Role;
}

/// <summary>A member's role for a task.</summary>
internal enum TaskRole
{
    /// <summary>It processes records. A task has one active member at a time.</summary>
    Active,

    /// <summary>It keeps a copy of the state, so that it can take over at once.</summary>
    Standby,

    /// <summary>It restores the state, and takes over when it has caught up.</summary>
    WarmUp,
}
