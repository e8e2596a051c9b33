using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;

namespace Compat.Platform.Background;

/// <summary>Distinguishes bugs from the exceptions that the environment or a shutdown causes.</summary>
public static class InternalErrors
{
    /// <summary>Ends the log line of an internal error. The exception follows on the next lines.</summary>
    public const string Marker = " [internal error]";

    /// <summary>The <see cref="AppContext"/> entry in which this repository's tests put an <c>Action&lt;string&gt;</c> for the internal errors of test clusters.</summary>
    public const string ObserverName = "Compat.InternalErrorObserver";

    /// <summary>Whether only a bug explains the exception.</summary>
    public static bool Includes([NotNullWhen(true)] Exception? exception) => exception switch
    {
        null => false,
        AggregateException aggregate => aggregate.InnerExceptions.Any(Includes),

        // A disk, a peer or the memory has failed.
        IOException or UnauthorizedAccessException or InvalidDataException or SocketException or TimeoutException or OutOfMemoryException => false,

        // Work can overlap with the closing of its log, connection or node.
        ObjectDisposedException or OperationCanceledException => false,

        // Compat's own exception types describe foreseen conditions, such as corrupt data.
        _ => !exception.GetType().ToString().StartsWith("Compat.", StringComparison.Ordinal),
    };
}
