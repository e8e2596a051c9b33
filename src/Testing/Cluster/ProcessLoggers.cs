using Compat.Brokers.Logging;
using Microsoft.Extensions.Logging;

namespace Compat.Testing.Cluster;

/// <summary>The loggers of one broker process. Each message is one line, and a killed process logs nothing.</summary>
internal sealed class ProcessLoggers(ILoggerFactory loggers) : ILoggerFactory
{
    private volatile bool _isEnded;

    /// <summary>Stops all logging.</summary>
    public void End() => _isEnded = true;

    public ILogger CreateLogger(string categoryName) => new ProcessLogger(this, loggers.CreateLogger(categoryName));

    public void AddProvider(ILoggerProvider provider) => loggers.AddProvider(provider);

    public void Dispose()
    {
        // The factory is the test's.
    }

    private sealed class ProcessLogger(ProcessLoggers process, ILogger logger) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => logger.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => !process._isEnded && logger.IsEnabled(logLevel);

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!process._isEnded)
            {
                logger.Log(logLevel, eventId, state, exception, (values, failure) => LogText.Escape(formatter(values, failure)));
            }
        }
    }
}
