using Compat.Coordination.Groups.Share;
using Compat.Coordination.Shares.Delivery;
using Compat.Web.Console.Groups;

namespace Compat.Web.Console.Why;

/// <summary>What is known of a group with respect to one record.</summary>
/// <param name="id">The group's id.</param>
internal sealed class GroupFacts(string id)
{
    public string Id => id;

    /// <summary>Null if the group does not exist, or its coordinator did not answer.</summary>
    public GroupDetail? Detail { get; init; }

    /// <summary>What its history shows; null without <see cref="Detail"/>.</summary>
    public GroupFindings? Findings { get; set; }

    /// <summary>Why the coordinator's answer is missing.</summary>
    public string? Unavailable { get; init; }

    /// <summary>The settings of a share group; null for other groups.</summary>
    public ShareGroupConfig? Share { get; set; }

    /// <summary>Whether the caller may know the values of <see cref="Share"/>.</summary>
    public bool ShowsSettings { get; set; }

    /// <summary>Whether the caller may know the name of the share group's dead-letter topic.</summary>
    public bool ShowsDeadLetterTopic { get; set; }

    /// <summary>The record's state in a share group; null if it is unavailable.</summary>
    public RecordDelivery? Delivery { get; set; }
}

/// <summary>Why consumers do not see a record, or that they do.</summary>
/// <param name="Code">The reason's name in the API.</param>
/// <param name="Message">The reason in sentences.</param>
internal sealed record Reason(string Code, string Message)
{
    /// <summary>What the user can do.</summary>
    public string? Remedy { get; init; }

    /// <summary>When the reason ends at the latest, milliseconds since 1970; -1 if that is unknown.</summary>
    public long UntilMs { get; init; } = -1;

    /// <summary>The setting that decides.</summary>
    public string? Setting { get; init; }

    /// <summary>The page with the details, as the part of its address after <c>#/</c>.</summary>
    public string? Link { get; init; }

    /// <summary>The offset of the record in front that hides this one; -1 if there is none.</summary>
    public long BehindOffset { get; init; } = -1;

    /// <summary>The member that the reason is about.</summary>
    public Member? Member { get; init; }
}
