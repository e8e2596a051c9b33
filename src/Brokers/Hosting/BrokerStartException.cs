// This is the namespace of earlier releases, and users' tests name it when they catch the exception.
namespace Compat.Server.Hosting;

/// <summary>A broker cannot start, for example because a port or data directory is in use. The message is one line for the user.</summary>
public sealed class BrokerStartException : Exception
{
    /// <summary>Creates the exception with the message for the user.</summary>
    public BrokerStartException(string message, Exception? innerException = null)
        : base(message, innerException)
    {
        IsOfListener = innerException is BrokerStartException { IsOfListener: true };
    }

    /// <summary>Whether an address of the setting <c>listeners</c> cannot be bound.</summary>
    public bool IsOfListener { get; internal init; }
}
