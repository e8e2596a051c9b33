using System.Globalization;
using Compat.Schemas.Values;
using Compat.Text.Patterns;
using Compat.Wire;

namespace Compat.Tools.Framework;

/// <summary>Numbers, patterns and exception names as Java reads and prints them.</summary>
public static class JavaText
{
    /// <summary><c>%.2f</c> and the like, which round a half up.</summary>
    public static string Fixed(double number, int decimals) => !double.IsFinite(number) ? JavaNumber.Print(number)
        : Math.Abs(number) < 1e15 ? ((decimal)number).ToString($"F{decimals}", CultureInfo.InvariantCulture)
        : number.ToString($"F{decimals}", CultureInfo.InvariantCulture);

    /// <summary>A whole number within bounds; null for any other text.</summary>
    public static long? TryParse(string text, long min = long.MinValue, long max = long.MaxValue) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number) && number >= min && number <= max ? number : null;

    /// <summary><c>Integer.parseInt</c>, with its error.</summary>
    public static int ParseInt(string text) => (int)(TryParse(text, int.MinValue, int.MaxValue) ?? throw NotANumber(text));

    /// <summary><c>Long.parseLong</c>, with its error.</summary>
    public static long ParseLong(string text) => TryParse(text) ?? throw NotANumber(text);

    /// <summary>Tests whole names against a pattern in Java's syntax; null if the pattern is invalid.</summary>
    public static Func<string, bool>? WholeMatch(string text)
    {
        if (!UserPattern.TryParse(text, PatternDialect.Java, out UserPattern? pattern, out _))
        {
            return null;
        }

        return name => pattern.Matches(name) ?? throw new ToolException($"The pattern {text} takes too long for {name}. Simplify it.");
    }

    /// <summary>Kafka's filter for topic names: a pattern in which a comma means "or", and blanks and outer quotes are dropped.</summary>
    public static Func<string, bool> TopicFilter(string text)
    {
        string pattern = text.Trim().Replace(',', '|').Replace(" ", "", StringComparison.Ordinal).Trim('"', '\'');
        return WholeMatch(pattern) ?? throw new ToolException($"{pattern} is an invalid regex.", "java.lang.RuntimeException");
    }

    /// <summary>The class of Kafka's exception for an error code.</summary>
    public static string ExceptionOf(ErrorCode error) => "org.apache.kafka.common.errors." + error switch
    {
        ErrorCode.UnknownServerError => "UnknownServerException",
        ErrorCode.CorruptMessage => "CorruptRecordException",
        ErrorCode.RequestTimedOut => "TimeoutException",
        ErrorCode.MessageTooLarge => "RecordTooLargeException",
        ErrorCode.StaleControllerEpoch => "ControllerMovedException",
        ErrorCode.RecordListTooLarge => "RecordBatchTooLargeException",
        ErrorCode.TopicAlreadyExists => "TopicExistsException",
        ErrorCode.InvalidConfig => "InvalidConfigurationException",
        ErrorCode.OutOfOrderSequenceNumber => "OutOfOrderSequenceException",
        ErrorCode.DuplicateSequenceNumber => "DuplicateSequenceException",
        ErrorCode.InvalidProducerIdMapping => "InvalidPidMappingException",
        ErrorCode.InvalidTransactionTimeout => "InvalidTxnTimeoutException",
        ErrorCode.KafkaStorageError => "KafkaStorageException",
        ErrorCode.SaslAuthenticationFailed => "SaslAuthenticationException",
        ErrorCode.DelegationTokenAuthDisabled => "DelegationTokenDisabledException",
        ErrorCode.DelegationTokenRequestNotAllowed => "UnsupportedByAuthenticationException",
        ErrorCode.NonEmptyGroup => "GroupNotEmptyException",
        ErrorCode.OffsetMetadataTooLarge or ErrorCode.InvalidRegularExpression or ErrorCode.NetworkException or ErrorCode.InvalidTopicException => error.ToString(),
        _ => $"{error.ToString().Replace("AuthorizationFailed", "Authorization", StringComparison.Ordinal)}Exception",
    };

    /// <summary>The text that Kafka's tools print for an error code without a message, where scripts match it.</summary>
    public static string MessageOf(ErrorCode error) => error switch
    {
        ErrorCode.OffsetOutOfRange => "The requested offset is not within the range of offsets maintained by the server.",
        ErrorCode.UnknownTopicOrPartition => "This server does not host this topic-partition.",
        ErrorCode.PolicyViolation => "Request parameters do not satisfy the configured policy.",
        ErrorCode.TopicAuthorizationFailed => "Topic authorization failed.",
        ErrorCode.GroupAuthorizationFailed => "Group authorization failed.",
        ErrorCode.ClusterAuthorizationFailed => "Cluster authorization failed.",
        ErrorCode.TransactionalIdAuthorizationFailed => "Transactional Id authorization failed.",
        ErrorCode.NonEmptyGroup => "The group is not empty.",
        ErrorCode.GroupIdNotFound => "The group id does not exist.",
        ErrorCode.GroupSubscribedToTopic => "Deleting offsets of a topic is forbidden while the consumer group is actively subscribed to it.",
        ErrorCode.LogDirNotFound => "The user-specified log directory is not found in the broker config.",
        ErrorCode.DelegationTokenAuthorizationFailed => "Delegation Token authorization failed.",
        ErrorCode.DelegationTokenAuthDisabled => "Delegation Token feature is not enabled.",
        ErrorCode.DelegationTokenNotFound => "Delegation Token is not found on server.",
        ErrorCode.DelegationTokenRequestNotAllowed =>
            "Delegation Token requests are not allowed on PLAINTEXT/1-way SSL channels and on delegation token authenticated channels.",
        _ => error.Message(),
    };

    private static ToolException NotANumber(string text) => new($"For input string: \"{text}\"", "java.lang.NumberFormatException");
}
