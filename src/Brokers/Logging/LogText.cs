using System.Globalization;
using System.Text;
using Compat.Log.Cleaning;
using Compat.Platform.Background;

namespace Compat.Brokers.Logging;

/// <summary>Formats log events so that no text from a client or a file can forge a line or control a terminal.</summary>
public static class LogText
{
    /// <summary>The text on one line: line breaks, control characters and overrides of the writing direction become escapes such as <c>\n</c>.</summary>
    public static string Escape(string text)
    {
        if (!text.Any(NeedsEscape))
        {
            return text;
        }

        var escaped = new StringBuilder(text.Length + 16);
        foreach (char character in text)
        {
            _ = character switch
            {
                '\n' => escaped.Append(@"\n"),
                '\r' => escaped.Append(@"\r"),
                '\t' => escaped.Append(@"\t"),
                _ when NeedsEscape(character) => escaped.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:X4}"),
                _ => escaped.Append(character),
            };
        }

        return escaped.ToString();
    }

    /// <summary>The escaped message, followed by the exception and its causes, each with its escaped message. Only failures of I/O have no stack trace.</summary>
    public static string Format(string message, Exception? exception)
    {
        var text = new StringBuilder(Escape(message));
        if (InternalErrors.Includes(exception))
        {
            text.Append(InternalErrors.Marker);
        }

        AppendException(text, exception, prefix: "");
        return text.ToString();
    }

    private static void AppendException(StringBuilder text, Exception? exception, string prefix)
    {
        if (exception is null)
        {
            return;
        }

        text.AppendLine().Append(prefix).Append(exception.GetType()).Append(": ").Append(Escape(exception.Message));

        // A damaged file or a failing device is no bug, so its message says all that an operator needs.
        if (exception is not (IOException or LogCleaningException) && exception.StackTrace is { } trace)
        {
            text.AppendLine().Append(trace);
        }

        IEnumerable<Exception?> causes = exception is AggregateException aggregate ? aggregate.InnerExceptions : new[] { exception.InnerException };
        foreach (Exception? cause in causes)
        {
            AppendException(text, cause, " ---> ");
        }
    }

    private static bool NeedsEscape(char character) =>
        char.IsControl(character) || character is (>= '\u2028' and <= '\u202E') or (>= '\u2066' and <= '\u2069');
}
