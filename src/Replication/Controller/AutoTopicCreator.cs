using Compat.Client.Peers;
using Compat.Platform;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Controller;

/// <summary>The settings for automatic topic creation.</summary>
public sealed record AutoTopicOptions
{
    /// <summary>num.partitions if this broker sets it; null leaves it to the controller.</summary>
    public int? Partitions { get; init; }

    /// <summary>default.replication.factor if this broker sets it; null leaves it to the controller.</summary>
    public short? ReplicationFactor { get; init; }

    /// <summary>The topics of this broker's coordinators.</summary>
    public IReadOnlyList<InternalTopic> InternalTopics { get; init; } = [];

    /// <summary>The number of configured controllers. They are usually brokers too, and may not all have started yet.</summary>
    public int Voters { get; init; }
}

/// <summary>Creates topics on demand through the controller. Coordinator topics get the settings that their coordinators need.</summary>
/// <param name="controller">The channel to the controller.</param>
/// <param name="loader">The metadata in which new topics appear.</param>
/// <param name="options">The settings of new topics.</param>
/// <param name="time">Limits the wait for a topic.</param>
/// <param name="logger">Logs failures.</param>
public sealed partial class AutoTopicCreator(
    IControllerChannel controller, MetadataLoader loader, AutoTopicOptions options, TimeProvider time, ILogger<AutoTopicCreator> logger)
{
    // Later requests on the client's connection queue behind this wait. After a timeout the client retries and finds the topic.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    // Much longer, because a timeout closes the connection, which other requests share.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    // Clients retry several times a second, so equal failures are logged once.
    private readonly RepeatedFailure _failure = new(time);

    /// <summary>Creates topics and waits briefly until they are in this broker's image. A topic that another request has just created counts as a success.</summary>
    /// <param name="topics">The names; invalid ones get an error.</param>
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
    /// <returns>The reason for each topic that could not be created, by name.</returns>
    public async ValueTask<IReadOnlyDictionary<string, string>> CreateAsync(
        IReadOnlyCollection<CreateTopicsRequest.CreatableTopic> topics, CancellationToken cancellation = default)
    {
        var results = topics.ToDictionary(topic => topic.Name, _ => ErrorCode.None);
        var reasons = new Dictionary<string, string>();
        await CreateAsync(new CreateTopicsRequest { Topics = [.. topics] }, results, reasons, cancellation).ConfigureAwait(false);
        return results.Where(result => result.Value != ErrorCode.None).ToDictionary(
            result => result.Key, result => reasons.GetValueOrDefault(result.Key, "The creation is taking longer than expected."));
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
            // The topic may appear in a moment, or may already have been deleted.
            foreach (CreateTopicsRequest.CreatableTopic topic in request.Topics.Where(topic => results[topic.Name] == ErrorCode.None))
            {
                results[topic.Name] = ErrorCode.UnknownTopicOrPartition;
            }
        }
    }

    private async Task SendAsync(
        CreateTopicsRequest request, Dictionary<string, ErrorCode> results, Dictionary<string, string> reasons, CancellationToken cancellation)
    {
        using PeerResult<CreateTopicsResponse> answer = await controller.SendAsync(PeerRequest.Of(request, RequestTimeout), cancellation)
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

    // The topic of a coordinator that this broker lacks would get unsuitable settings.
    private ErrorCode Check(string topic) =>
        !TopicName.IsValid(topic) ? ErrorCode.InvalidTopicException
        : topic == TopicName.ClusterMetadata || (TopicName.IsInternal(topic) && Internal(topic) is null) ? ErrorCode.UnknownTopicOrPartition
        : ErrorCode.None;

    private ErrorCode ToResult(string topic, CreateTopicsResponse.CreatableTopicResult? result, string? reason)
    {
        switch (result?.ErrorCode)
        {
            case ErrorCode.None or ErrorCode.TopicAlreadyExists:
                _failure.End();
                return ErrorCode.None;
            case ErrorCode.InvalidTopicException:
                return ErrorCode.InvalidTopicException;
            default:
                if (_failure.ShouldLog($"{topic}: {result?.ErrorCode}"))
                {
                    LogNotCreated(topic, result?.ErrorCode, result?.ErrorMessage ?? reason);
                }
                return ErrorCode.UnknownTopicOrPartition;
        }
    }

    private InternalTopic? Internal(string topic) => options.InternalTopics.FirstOrDefault(candidate => candidate.Name == topic);

    // Our controllers start with the available brokers and add replicas as others join. An Apache Kafka controller uses this number permanently, so it includes the
    // configured nodes that are still starting.
    private short ReplicasOfInternalTopics() =>
        (short)Math.Clamp(Math.Max(ReplicaPlacer.UsableOf(loader.Image.Cluster).Length, options.Voters), 1, InternalTopic.MaxDefaultReplicas);

    private CreateTopicsRequest.CreatableTopic Describe(string name) => Internal(name) is { } topic
        ? new CreateTopicsRequest.CreatableTopic
        {
            Name = name,
            NumPartitions = topic.Partitions,
            ReplicationFactor = topic.ReplicationFactor ?? ReplicasOfInternalTopics(),
            TargetReplicationFactor = topic.ReplicationFactor is null ? InternalTopic.MaxDefaultReplicas : (short)0,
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
