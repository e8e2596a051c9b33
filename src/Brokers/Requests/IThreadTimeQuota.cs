namespace Compat.Brokers.Requests;

/// <summary>Limits the thread time that a client's requests may use.</summary>
internal interface IThreadTimeQuota
{
    /// <summary>Whether any client has this quota. Otherwise nothing is measured.</summary>
    bool IsSet { get; }

    /// <summary>Counts a completed request, and throttles its client if the quota is exceeded.</summary>
    void Count(RequestContext request);
}
