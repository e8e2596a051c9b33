using Compat.Platform.Network;
using Compat.Wire;

namespace Compat.Client.Cluster;

/// <summary>An operation of the client failed. The message is one line for the user and names the cause.</summary>
/// <param name="error">The broker's error code. The client uses NETWORK_EXCEPTION for a failed connection and REQUEST_TIMED_OUT for a missed deadline.</param>
/// <param name="message">The cause.</param>
public sealed class KafkaException(ErrorCode error, string message) : Exception(message)
{
    /// <summary>The error code.</summary>
    public ErrorCode Error => error;

    /// <summary>The partition that failed, if the error concerns one.</summary>
    public TopicPartition? Partition { get; private init; }

    /// <summary>The broker whose advertised address is unknown or has never worked; null for other errors.</summary>
    public int? UnreachableBroker { get; internal init; }

    /// <summary>The cause, if a wrong setting has prevented the connection.</summary>
    public CloseKind Cause { get; internal init; }

    private bool NamesDeadline { get; init; }

    /// <summary>An error of one partition, with the broker's message if it sent one.</summary>
    public static KafkaException Of(TopicPartition partition, ErrorCode error, string? message = null) =>
        new(error, $"{partition}: {message ?? error.Message()}") { Partition = partition };

    /// <summary>Throws unless the code is NONE.</summary>
    /// <param name="error">The code.</param>
    /// <param name="subject">What failed, such as "group billing".</param>
    /// <param name="message">The broker's message, if it sent one.</param>
    public static void ThrowIfError(ErrorCode error, string subject, string? message = null)
    {
        if (error != ErrorCode.None)
        {
            throw new KafkaException(error, $"{subject}: {message ?? error.Message()}");
        }
    }

    /// <summary>The timeout error for this error, after it has persisted until the deadline.</summary>
    internal KafkaException TimedOut(TimeSpan after) =>
        NamesDeadline
            ? this
            : new(ErrorCode.RequestTimedOut, $"timed out after {after.TotalMilliseconds:F0} ms: {Message}") { Partition = Partition, NamesDeadline = true };
}
