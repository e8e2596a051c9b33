using System.Text.RegularExpressions;

namespace Compat.Web.Console.Clients;

/// <summary>Recognizes frameworks by their default names. Some of their normal behaviour would be a fault in other clients.</summary>
internal static partial class Frameworks
{
    public const string StreamsRemedy = "Kafka Streams stays in its group after close(), until its session expires. "
        + "To restart sooner, set group.instance.id or lower session.timeout.ms.";

    public static bool IsStreams(string clientId) => clientId.Contains("-StreamThread-", StringComparison.Ordinal);

    /// <summary>Spring's @RetryableTopic pauses the consumer of such a topic during the back-off.</summary>
    public static bool IsRetryTopic(string topic) => RetrySuffix().IsMatch(topic);

    /// <summary>Streams and Spring's KafkaAdmin look for a topic before they create it.</summary>
    public static bool MayCreate(string clientId, string topic) =>
        topic.EndsWith("-repartition", StringComparison.Ordinal)
        || topic.EndsWith("-changelog", StringComparison.Ordinal)
        || (IsStreams(clientId) && topic.Contains("-subscription-", StringComparison.OrdinalIgnoreCase))
        || AdminClientId().IsMatch(clientId);

    [GeneratedRegex(@"-retry(-[0-9]+){0,2}\z")]
    private static partial Regex RetrySuffix();

    [GeneratedRegex(@"\Aadminclient-|-admin(-[0-9]+)?\z")]
    private static partial Regex AdminClientId();
}
