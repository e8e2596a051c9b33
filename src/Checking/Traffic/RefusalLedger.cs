using Compat.Checking.Setup;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Checking.Traffic;

/// <summary>The errors that the application has got and not overcome. The caller synchronizes it.</summary>
internal sealed class RefusalLedger
{
    private const int MaxTopics = 100;
    private const int MaxMessageLength = 300;

    // Other errors are part of normal operation, or go away after a retry.
    private static readonly ErrorCode[] Lasting =
    [
        ErrorCode.InvalidReplicationFactor, ErrorCode.InvalidConfig, ErrorCode.InvalidTopicException, ErrorCode.InvalidRecord,
        ErrorCode.InvalidTimestamp, ErrorCode.MessageTooLarge, ErrorCode.InvalidRequiredAcks, ErrorCode.InvalidSessionTimeout,
        ErrorCode.InvalidGroupId, ErrorCode.InconsistentGroupProtocol, ErrorCode.UnsupportedAssignor, ErrorCode.InvalidTransactionTimeout,
        ErrorCode.IllegalSaslState, ErrorCode.UnsupportedSaslMechanism,
    ];

    private readonly Dictionary<ApiKey, string> _refusals = [];
    private readonly SortedSet<string> _missingTopics = new(StringComparer.Ordinal);

    public IEnumerable<string> Refusals => _refusals.Values;

    public IEnumerable<string> MissingTopics => _missingTopics;

    public void OnResponse(ApiKey api, IRequest request, IResponse response)
    {
        _refusals.Remove(api);
        if (response.FindErrors()?.Find(each => Lasting.Contains(each.Code)) is { } error)
        {
            string topic = string.IsNullOrEmpty(error.Topic) ? "" : $" for {error.Topic}";
            string message = string.IsNullOrEmpty(error.Message) ? "" : $": {Wording.Shorten(error.Message.TrimEnd('.'), MaxMessageLength)}";
            _refusals[api] = $"The broker refused its {api}{topic} with {error.Code.KafkaName()}{message}.";
        }

        if (request is CreateTopicsRequest creation)
        {
            _missingTopics.ExceptWith(creation.Topics.Select(topic => topic.Name));
        }

        if (request is MetadataRequest asked && response is MetadataResponse metadata)
        {
            metadata.Topics.ForEach(
                topic => Note(topic.Name, topic.ErrorCode == ErrorCode.UnknownTopicOrPartition && !asked.AllowAutoTopicCreation));
        }
    }

    private void Note(string? topic, bool isMissing)
    {
        if (topic is null)
        {
            return;
        }

        _missingTopics.Remove(topic);
        if (isMissing && _missingTopics.Count < MaxTopics)
        {
            _missingTopics.Add(topic);
        }
    }
}
