using Compat.Client.Cluster;
using Compat.Client.Consuming;
using Compat.Platform.Network;
using Compat.Wire;

namespace Compat.Tools.Framework;

/// <summary>A failure with the message that Kafka's tool prints.</summary>
/// <param name="message">Kafka's message.</param>
/// <param name="javaClass">The class of Kafka's exception, which some tools print.</param>
public class ToolException(string message, string javaClass = ToolException.IllegalArgument) : Exception(message)
{
    /// <summary>The most common Java class.</summary>
    public const string IllegalArgument = "java.lang.IllegalArgumentException";

    /// <summary>The Java class of an invalid setting.</summary>
    public const string Config = "org.apache.kafka.common.config.ConfigException";

    /// <summary>The Java class of other failures of a client.</summary>
    public const string Kafka = "org.apache.kafka.common.KafkaException";

    /// <summary>The Java class of a refusal that Kafka's tools print without further text.</summary>
    public const string Terse = "org.apache.kafka.tools.TerseException";

    /// <summary>The Java class of a missing file.</summary>
    public const string NoSuchFile = "java.nio.file.NoSuchFileException";

    /// <summary>The class of Kafka's exception.</summary>
    public string JavaClass => javaClass;

    /// <summary>The broker's error code; NONE for a failure of the tool itself.</summary>
    public ErrorCode Error { get; private init; }

    /// <summary>A further line for stderr with the cause or the remedy.</summary>
    public string? Advice { get; init; }

    /// <summary>Class and message, as Java's <c>toString</c> gives them.</summary>
    public string WithClass => $"{JavaClass}: {Message}";

    /// <summary>The first line of an exception that Kafka's tool does not catch.</summary>
    public static string Uncaught(ToolException error) => $"Exception in thread \"main\" {error.WithClass}";

    /// <summary>A <see cref="Command.OnFailure"/> for a tool that catches nothing.</summary>
    public static int ReportUncaught(ToolRun run, ToolException error) => run.Fail(Uncaught(error));

    /// <summary>A broker's error, with its message if it sent one.</summary>
    public static ToolException Of(ErrorCode error, string? message = null) =>
        new(string.IsNullOrEmpty(message) ? JavaText.MessageOf(error) : message, JavaText.ExceptionOf(error)) { Error = error };

    /// <summary>Throws unless the code is NONE.</summary>
    public static void ThrowIfError(ErrorCode error, string? message = null)
    {
        if (error != ErrorCode.None)
        {
            throw Of(error, message);
        }
    }

    /// <summary>Translates an expected exception; null for a programming error.</summary>
    /// <param name="exception">The exception.</param>
    /// <param name="call">The admin call that Kafka names in a timeout.</param>
    public static ToolException? From(Exception exception, string? call = null) => exception switch
    {
        ToolException known => known,
        KafkaException failure => FromClient(failure, call),
        NoOffsetException => new(exception.Message, "org.apache.kafka.clients.consumer.NoOffsetForPartitionException"),
        FormatException => new(exception.Message, Config),
        IOException or UnauthorizedAccessException => new(exception.Message, "java.io.IOException"),
        _ => null,
    };

    private static ToolException FromClient(KafkaException failure, string? call)
    {
        string cause = failure.Message;
        (ErrorCode error, string message) = failure.Error switch
        {
            ErrorCode.RequestTimedOut => (failure.Error, $"Timed out waiting for a node assignment.{(call is null ? "" : $" Call: {call}")}"),
            ErrorCode.SaslAuthenticationFailed when cause.IndexOf("Authentication failed", StringComparison.Ordinal) is >= 0 and var start => (failure.Error, cause[start..].TrimEnd(')')),
            ErrorCode.InvalidConfig when failure.Cause == CloseKind.TlsFailed => (ErrorCode.None, "SSL handshake failed"),
            _ => (failure.Error, cause.EndsWith($": {failure.Error.Message()}", StringComparison.Ordinal) ? JavaText.MessageOf(failure.Error) : cause),
        };
        string javaClass = error == ErrorCode.None ? "org.apache.kafka.common.errors.SslAuthenticationException" : JavaText.ExceptionOf(error);
        return new(message, javaClass) { Error = failure.Error, Advice = message == cause ? null : $"Cause: {cause}" };
    }
}

/// <summary>Wrong use of a tool. The message goes to stderr in the form of the tool's dialect, and the exit code is 1.</summary>
/// <param name="message">Kafka's message.</param>
/// <param name="javaClass">The class of the parser's exception.</param>
public sealed class UsageException(string message, string javaClass = ToolException.IllegalArgument) : ToolException(message, javaClass)
{
    /// <summary>The argument that one of compat's own commands does not know; null for other errors.</summary>
    public string? Unknown { get; init; }

    /// <summary>The error of compat's own commands for a wrong value.</summary>
    /// <param name="option">The name without dashes.</param>
    /// <param name="expected">What follows "must be", such as "text or json".</param>
    /// <param name="value">What the user typed.</param>
    public static UsageException BadValue(string option, string expected, string value) => new($"--{option} must be {expected}; got \"{value}\"");

    /// <summary>Refuses the call if a condition holds.</summary>
    public static void ThrowIf(bool isWrong, string message)
    {
        if (isWrong)
        {
            throw new UsageException(message);
        }
    }
}
