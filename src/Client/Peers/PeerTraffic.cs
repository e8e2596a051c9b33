namespace Compat.Client.Peers;

/// <summary>The traffic counters of a group of connections to other nodes. Thread-safe.</summary>
public sealed class PeerTraffic
{
    private long _requests;
    private long _bytesSent;
    private long _answers;
    private long _bytesReceived;

    /// <summary>The requests sent.</summary>
    public long Requests => Interlocked.Read(ref _requests);

    /// <summary>Their bytes.</summary>
    public long BytesSent => Interlocked.Read(ref _bytesSent);

    /// <summary>The responses received.</summary>
    public long Answers => Interlocked.Read(ref _answers);

    /// <summary>Their bytes.</summary>
    public long BytesReceived => Interlocked.Read(ref _bytesReceived);

    /// <summary>Counts a request's bytes, including its length prefix.</summary>
    internal void CountRequest(long bytes)
    {
        Interlocked.Increment(ref _requests);
        Interlocked.Add(ref _bytesSent, bytes);
    }

    /// <summary>Counts a response's bytes, including its length prefix.</summary>
    internal void CountResponse(long bytes)
    {
        Interlocked.Increment(ref _answers);
        Interlocked.Add(ref _bytesReceived, bytes);
    }
}
