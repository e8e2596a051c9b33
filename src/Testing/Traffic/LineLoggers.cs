using Compat.Brokers.Logging;
using Compat.Coordination.Groups;
using Microsoft.Extensions.Logging;

namespace Compat.Testing.Traffic;

/// <summary>Passes the brokers' log lines to a callback, such as a test's output.</summary>
internal sealed class LineLoggers(Action<string> write, TimeProvider time, LogLevel least = LogLevel.Information) : ILoggerFactory, ILogger
{
    /// <summary>The least level of the group coordinator's lines, if it differs.</summary>
    public LogLevel? GroupLevel { get; init; }

    public ILogger CreateLogger(string categoryName) =>
        GroupLevel is { } level && categoryName == typeof(GroupCoordinator).FullName ? new LineLoggers(write, time, level) : this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException("Lines go to the test's output only.");

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= least;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (!IsEnabled(logLevel))
        {
            return;
        }

        try
        {
            write($"{time.GetUtcNow():HH:mm:ss.fff} {logLevel} {LogText.Format(formatter(state, exception), exception)}");
        }
        catch (InvalidOperationException)
        {
            // The test is over, and its output closed.
        }
    }

    public void Dispose()
    {
        // There is nothing to close.
    }
}
