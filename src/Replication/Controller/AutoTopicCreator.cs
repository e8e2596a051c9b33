using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Controller;

/// <summary>How topics are created by themselves.</summary>
public sealed record AutoTopicOptions
{
    /// <summary>num.partitions if this broker sets it; null leaves it to the controller.</summary>
    public int? Partitions { get; init; }

    /// <summary>default.replication.factor if this broker sets it; null leaves it to the controller.</summary>
    public short? ReplicationFactor { get; init; }

    /// <summary>The topics of this broker's coordinators.</summary>
    public IReadOnlyList<InternalTopic> InternalTopics { get; init; } = [];

    /// <summary>How many controllers the configuration names. As a rule they are brokers, too, which may not all have started yet.</summary>
    public int Voters { get; init; }
}

/// <summary>Creates topics on demand through the controller. The topics of coordinators get the settings that those need.</summary>
/// <param name="controller">Creates them.</param>
/// <param name="loader">Where they are waited for.</param>
/// <param name="options">What the topics are like.</param>
/// <param name="time">Limits the wait for a topic.</param>
/// <param name="logger">Logs failures.</param>
public sealed partial class AutoTopicCreator(
    IControllerChannel controller, MetadataLoader loader, AutoTopicOptions options, TimeProvider time, ILogger<AutoTopicCreator> logger)
{
    // All that a client asks for over the same connection waits behind this. When it is over the client asks again, and finds the topic.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    // Much longer: a request that runs out takes the connection with it, and others have theirs under way on it.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    // Clients ask again several times a second; the same failure is said once in a row.
    private volatile string? _lastFailure;

    /// <summary>
    /// Creates topics and waits until they are in this broker's image, but not for long. A topic that exists already, because
    /// another request was faster, is a success.
    /// </summary>
    /// <param name="topics">Names; bad ones are answered as such.</param>
    /// <param name="cancellation">Ends the wait, not the creation.</param>
    /// <returns>The error of every topic: INVALID_TOPIC_EXCEPTION, or UNKNOWN_TOPIC_OR_PARTITION if it could not be created.</returns>
    public async ValueTask<IReadOnlyDictionary<string, ErrorCode>> CreateAsync(
        IReadOnlyCollection<string> topics, CancellationToken cancellation = default)
    {
        var results = new Dictionary<string, ErrorCode>();
        var request = new CreateTopicsRequest();
        foreach (string topic in topics)
        {
            results[topic] = Check(topic);
        }
        request.Topics.AddRange(results.Where(entry => entry.Value == ErrorCode.None).Select(entry => Describe(entry.Key)));
        if (request.Topics.Count == 0)
        {
            return results;
        }
        await CreateAsync(request, results, [], cancellation).ConfigureAwait(false);
        return results;
    }

    /// <summary>Creates topics with given settings, and waits for them in the same way.</summary>
    /// <param name="topics">The topics.</param>
    /// <param name="cancellation">Ends the wait, not the creation.</param>
    /// <returns>Why topics could not be created, by their names.</returns>
    public async ValueTask<IReadOnlyDictionary<string, string>> CreateAsync(
        IReadOnlyCollection<CreateTopicsRequest.CreatableTopic> topics, CancellationToken cancellation = default)
    {
        var results = topics.ToDictionary(topic => topic.Name, _ => ErrorCode.None);
        var reasons = new Dictionary<string, string>();
        await CreateAsync(new CreateTopicsRequest { Topics = [.. topics] }, results, reasons, cancellation).ConfigureAwait(false);
        return results.Where(result => result.Value != ErrorCode.None).ToDictionary(
            result => result.Key, result => reasons.GetValueOrDefault(result.Key, "It takes longer than expected."));
    }

    private async Task CreateAsync(
        CreateTopicsRequest request, Dictionary<string, ErrorCode> results, Dictionary<string, string> reasons, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(MaxWait, time);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        try
        {
            await SendAsync(request, results, reasons, over.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // It may be there in a moment, or have been deleted again.
            foreach (CreateTopicsRequest.CreatableTopic topic in request.Topics.Where(topic => results[topic.Name] == ErrorCode.None))
            {
                results[topic.Name] = ErrorCode.UnknownTopicOrPartition;
            }
        }
    }

    private async Task SendAsync(
        CreateTopicsRequest request, Dictionary<string, ErrorCode> results, Dictionary<string, string> reasons, CancellationToken cancellation)
    {
        using PeerAnswer<CreateTopicsResponse> answer = await controller.SendAsync(PeerRequest.Of(request, RequestTimeout), cancellation)
            .ConfigureAwait(false);
        foreach (CreateTopicsRequest.CreatableTopic topic in request.Topics)
        {
            CreateTopicsResponse.CreatableTopicResult? result =
                answer.IsAnswered ? answer.Response.Topics.FirstOrDefault(result => result.Name == topic.Name) : null;
            results[topic.Name] = ToResult(topic.Name, result, answer.Reason);
            if (results[topic.Name] != ErrorCode.None)
            {
                reasons[topic.Name] = result?.ErrorMessage ?? answer.Reason ?? $"{result?.ErrorCode}";
            }
        }
        await loader.WaitUntilAsync(
            image => results.All(result => result.Value != ErrorCode.None || image.Topics.ByName.ContainsKey(result.Key)),
            cancellation).ConfigureAwait(false);
    }

    // The topics of coordinators that do not exist here would be made with settings that those could not live with.
    private ErrorCode Check(string topic) =>
        !TopicName.IsValid(topic) ? ErrorCode.InvalidTopicException
        : topic == TopicName.ClusterMetadata || (TopicName.IsInternal(topic) && Internal(topic) is null) ? ErrorCode.UnknownTopicOrPartition
        : ErrorCode.None;

    private ErrorCode ToResult(string topic, CreateTopicsResponse.CreatableTopicResult? result, string? reason)
    {
        switch (result?.ErrorCode)
        {
            case ErrorCode.None or ErrorCode.TopicAlreadyExists:
                _lastFailure = null;
                return ErrorCode.None;
            case ErrorCode.InvalidTopicException:
                return ErrorCode.InvalidTopicException;
            default:
                string failure = $"{topic}: {result?.ErrorCode}";
                if (failure != _lastFailure)
                {
                    _lastFailure = failure;
                    LogNotCreated(topic, result?.ErrorCode, result?.ErrorMessage ?? reason);
                }
                return ErrorCode.UnknownTopicOrPartition;
        }
    }

    private InternalTopic? Internal(string topic) => options.InternalTopics.FirstOrDefault(candidate => candidate.Name == topic);

    // Our controllers begin with the brokers that are there, and add replicas as others come. One of Apache Kafka goes by this number, and what
    // the first client finds stays for good there: so it is told to wait for a cluster that is still starting.
    private short ReplicasOfInternalTopics() =>
        (short)Math.Clamp(Math.Max(ReplicaPlacer.UsableOf(loader.Image.Cluster).Length, options.Voters), 1, InternalTopic.MostReplicas);

    private CreateTopicsRequest.CreatableTopic Describe(string name) => Internal(name) is { } topic
        ? new CreateTopicsRequest.CreatableTopic
        {
            Name = name,
            NumPartitions = topic.Partitions,
            ReplicationFactor = topic.ReplicationFactor ?? ReplicasOfInternalTopics(),
            TargetReplicationFactor = topic.ReplicationFactor is null ? InternalTopic.MostReplicas : (short)0,
            Configs = [.. topic.Configs.Select(config => new CreateTopicsRequest.CreatableTopicConfig { Name = config.Key, Value = config.Value })],
        }
        : new CreateTopicsRequest.CreatableTopic
        {
            Name = name,
            NumPartitions = options.Partitions ?? -1,
            ReplicationFactor = options.ReplicationFactor ?? -1,
        };

    [LoggerMessage(Level = LogLevel.Warning, Message = "Creating topic {Topic} on demand failed: {Code}, {Reason}")]
    private partial void LogNotCreated(string topic, ErrorCode? code, string? reason);
}
