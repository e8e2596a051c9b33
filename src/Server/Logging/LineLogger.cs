using System.Globalization;
using Compat.Brokers.Logging;
using Microsoft.Extensions.Logging;

namespace Compat.Server.Logging;

/// <summary>
/// Writes one line for each event: time, level and message. An exception follows on further lines. <see cref="LogText"/> keeps
/// the text of a message from forging a line.
/// </summary>
internal sealed class LineLoggerProvider : ILoggerProvider, ILoggerFactory
{
    private readonly LineWriter _output;
    private readonly TimeProvider _time;
    private readonly LoggerLevels _levels;

    /// <summary>Filters by <paramref name="levels"/>, including later changes to them.</summary>
    public LineLoggerProvider(TextWriter output, TimeProvider time, LoggerLevels levels)
    {
        _output = new LineWriter(output);
        _time = time;
        _levels = levels;
    }

    public ILogger CreateLogger(string categoryName)
    {
        _levels.Register(categoryName);
        return new LineLogger(this, categoryName);
    }

    /// <summary>The process has one log, so it needs no factory that combines several.</summary>
    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose() => _output.Dispose();

    /// <summary>Logs a text of the program's own that has several lines, such as a file for the user to paste.</summary>
    public void WriteBlock(string text) => Write(LogLevel.Information, string.Join(Environment.NewLine, text.Split('\n').Select(LogText.Escape)));

    /// <summary>Writes lines without time and level, in order with the log.</summary>
    public void WritePlain(IEnumerable<string> lines) => _output.Write(string.Join(Environment.NewLine, lines.Select(LogText.Escape)));

    private void Write(LogLevel level, string text) =>
        _output.Write($"{_time.GetLocalNow().ToString("yyyy-MM-dd HH:mm:ss.fff", CultureInfo.InvariantCulture)} {NameOf(level)} {text}");

    private static string NameOf(LogLevel level) => level switch
    {
        LogLevel.Critical => "FATAL",
        LogLevel.Error => "ERROR",
        LogLevel.Warning => "WARN ",
        LogLevel.Information => "INFO ",
        LogLevel.Debug => "DEBUG",
        _ => "TRACE",
    };

    private sealed class LineLogger : ILogger
    {
        private readonly LineLoggerProvider _provider;
        private readonly string _category;

        public LineLogger(LineLoggerProvider provider, string category)
        {
            _provider = provider;
            _category = category;
        }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None && _provider._levels.IsEnabled(_category, logLevel);

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                _provider.Write(logLevel, LogText.Format(formatter(state, exception), exception));
            }
        }
    }
}
