namespace Compat.Coordination.Groups.Common;

/// <summary>The names of the settings that decide a member's session timeout.</summary>
public static class SessionSettings
{
    /// <summary>A classic member chooses its own timeout.</summary>
    public const string Classic = "session.timeout.ms";

    /// <summary>The setting for a group type. The newer types take the timeout from the broker.</summary>
    public static string Of(string groupType) => groupType == "classic" ? Classic : $"group.{groupType}.session.timeout.ms";
}
