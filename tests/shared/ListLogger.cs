using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Compat.Tests;

/// <summary>Keeps what is logged. As a factory it returns itself for every category.</summary>
/// <param name="minimum">The lowest level that it keeps.</param>
internal class ListLogger(LogLevel minimum = LogLevel.Information) : ILogger, ILoggerFactory
{
    private readonly ConcurrentQueue<(LogLevel Level, string Message)> _messages = [];

    public IReadOnlyList<(LogLevel Level, string Message)> Messages => [.. _messages];

    /// <summary>The messages without their levels.</summary>
    public IReadOnlyList<string> Lines => [.. _messages.Select(each => each.Message)];

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= minimum;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
        {
            _messages.Enqueue((logLevel, formatter(state, exception)));
        }
    }

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }
}

/// <summary>The same for code that asks for the logger of a category.</summary>
internal sealed class ListLogger<T>(LogLevel minimum = LogLevel.Information) : ListLogger(minimum), ILogger<T>;
