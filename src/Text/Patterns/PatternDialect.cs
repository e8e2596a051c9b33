namespace Compat.Text.Patterns;

/// <summary>The regular expression dialects that Apache Kafka accepts from its users.</summary>
public enum PatternDialect
{
    /// <summary>RE2/J, which Kafka uses for transactional ids.</summary>
    Re2,

    /// <summary>RE2/J applied to topic names. These are short and ASCII, which allows a smaller automaton.</summary>
    Re2TopicNames,

    /// <summary>java.util.regex, which Kafka uses for principal mapping rules and client metrics subscriptions.</summary>
    Java,
}
