using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Xunit.Sdk;

namespace Compat.Tests;

/// <summary>Keeps what is logged. As a factory it returns itself for every category, and an internal error then fails the test.</summary>
/// <param name="minimum">The lowest level that it keeps.</param>
internal class ListLogger(LogLevel minimum = LogLevel.Information) : ILogger, ILoggerFactory
{
    private readonly ConcurrentQueue<(LogLevel Level, string Message)> _messages = [];
    private readonly ITest? _test = TestContext.Current.Test;
    private bool _isFactory;

    public IReadOnlyList<(LogLevel Level, string Message)> Messages => [.. _messages];

    /// <summary>The messages without their levels.</summary>
    public IReadOnlyList<string> Lines => [.. _messages.Select(each => each.Message)];

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= minimum;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (_isFactory && exception is not null)
        {
            UnexpectedExceptions.Check(_test, formatter(state, exception), exception);
        }

        if (IsEnabled(logLevel))
        {
            _messages.Enqueue((logLevel, formatter(state, exception)));
        }
    }

    public ILogger CreateLogger(string categoryName)
    {
        _isFactory = true;
        return this;
    }

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }
}

/// <summary>The same for code that asks for the logger of a category.</summary>
internal sealed class ListLogger<T>(LogLevel minimum = LogLevel.Information) : ListLogger(minimum), ILogger<T>;
