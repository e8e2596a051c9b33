namespace Compat.Coordination.Shares.Delivery;

/// <summary>A member's acknowledgement of a record, numbered as in ShareFetch and ShareAcknowledge.</summary>
public enum AcknowledgeType : sbyte
{
    /// <summary>There is no record at the offset.</summary>
    Gap = 0,

    /// <summary>The record was processed.</summary>
    Accept = 1,

    /// <summary>The record should be redelivered.</summary>
    Release = 2,

    /// <summary>The record must not be redelivered.</summary>
    Reject = 3,

    /// <summary>The member needs more time.</summary>
    Renew = 4,
}
