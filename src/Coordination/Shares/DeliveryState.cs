namespace Compat.Coordination.Shares;

/// <summary>The delivery state of a record in a share group. The numbers are stored on disk and must never change.</summary>
public enum DeliveryState : sbyte
{
    /// <summary>It can be delivered.</summary>
    Available = 0,

    /// <summary>A member works on it. Never logged: a new leader delivers it again.</summary>
    Acquired = 1,

    /// <summary>A member has accepted it.</summary>
    Acknowledged = 2,

    /// <summary>It is undeliverable, and its dead letter is being written.</summary>
    Archiving = 3,

    /// <summary>It is undeliverable, or there is no record at this offset.</summary>
    Archived = 4,
}
