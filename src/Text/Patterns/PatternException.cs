namespace Compat.Text.Patterns;

/// <summary>A pattern is invalid. The message reaches the user; for RE2 it is the one that Apache Kafka's clients know.</summary>
internal sealed class PatternException(string message) : FormatException(message);
