using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Testing;

/// <summary>The options of a <see cref="TestBroker"/>.</summary>
public sealed record TestBrokerOptions
{
    /// <summary>Settings by Kafka's names, for example <c>num.partitions</c>; they override those that <see cref="TestBroker"/> chooses.</summary>
    public IReadOnlyDictionary<string, string> Settings { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// Where the data is kept. Null keeps it in memory, where it lasts as long as the <see cref="TestBroker"/>, restarts
    /// included. The test must remove a directory itself.
    /// </summary>
    public string? DataDirectory { get; init; }

    /// <summary>The clock; null for the system clock. Clients always use their own clock for timeouts.</summary>
    public TimeProvider? Time { get; init; }

    /// <summary>The broker's loggers; by default it logs nothing.</summary>
    public ILoggerFactory Loggers { get; init; } = NullLoggerFactory.Instance;
}
