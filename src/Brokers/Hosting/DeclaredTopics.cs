using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Hosting;

/// <summary>A topic that should exist.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Partitions">The number of partitions; -1 for the default.</param>
/// <param name="ReplicationFactor">The number of replicas; -1 for the default.</param>
/// <param name="Configs">Its settings.</param>
public sealed record DeclaredTopic(string Name, int Partitions, short ReplicationFactor, IReadOnlyDictionary<string, string> Configs);

/// <summary>Creates declared topics that do not exist. An existing topic stays as it is, so every broker of a cluster may declare the same ones.</summary>
public sealed partial class DeclaredTopics
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly BrokerParts _parts;
    private readonly ILogger _logger;
    private readonly List<DeclaredTopic> _pending;

    private DeclaredTopics(Broker broker, IEnumerable<DeclaredTopic> topics)
    {
        _parts = broker.Parts;
        _logger = broker.Options.Loggers.CreateLogger<DeclaredTopics>();
        _pending = [.. topics.DistinctBy(topic => topic.Name)];
    }

    /// <summary>Creates the topics for which the cluster has enough brokers. The others follow in the background when it has.</summary>
    /// <param name="broker">A started broker.</param>
    /// <param name="topics">The topics. One that the controller rejects is logged.</param>
    /// <param name="stopping">Cancelled when the broker stops.</param>
    public static async Task CreateAsync(Broker broker, IReadOnlyList<DeclaredTopic> topics, CancellationToken stopping)
    {
        if (topics.Count > 0 && broker.Config.Node.IsBroker)
        {
            var declared = new DeclaredTopics(broker, topics);
            await declared.CreatePossibleAsync(stopping);
            _ = declared.CreateRestAsync(stopping);
        }
    }

    private async Task CreateRestAsync(CancellationToken stopping)
    {
        foreach (DeclaredTopic topic in _pending.Where(topic => !IsPossible(topic, _parts.Image)))
        {
            LogWaiting(topic.Name, BrokersFor(topic));
        }

        try
        {
            while (_pending.Count > 0 && await _parts.Loader.WaitUntilAsync(image => _pending.Exists(topic => IsPossible(topic, image)), stopping))
            {
                await CreatePossibleAsync(stopping);
                if (_pending.Exists(topic => IsPossible(topic, _parts.Image)))
                {
                    await Task.Delay(RetryDelay, _parts.Options.Time, stopping);
                }
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // The broker stops. Its next start declares the topics again.
        }
    }

    private async Task CreatePossibleAsync(CancellationToken stopping)
    {
        MetadataImage image = _parts.Image;
        _pending.RemoveAll(topic => image.Topics.ByName.ContainsKey(topic.Name));
        var request = new CreateTopicsRequest { Topics = [.. _pending.Where(topic => IsPossible(topic, image)).Select(Describe)] };
        if (request.Topics.Count == 0)
        {
            return;
        }

        using PeerAnswer<CreateTopicsResponse> answer = await _parts.Metadata.Channel.SendAsync(PeerRequest.Of(request, RequestTimeout), stopping);
        List<string> created = [];
        foreach (CreateTopicsResponse.CreatableTopicResult result in answer.IsAnswered ? answer.Response.Topics : [])
        {
            // The controller has changed, or it has lost a broker since this broker's image.
            if (result.ErrorCode is ErrorCode.NotController or ErrorCode.RequestTimedOut or ErrorCode.InvalidReplicationFactor)
            {
                continue;
            }

            _pending.RemoveAll(topic => topic.Name == result.Name);
            if (result.ErrorCode is ErrorCode.None or ErrorCode.TopicAlreadyExists)
            {
                created.Add(result.Name);
            }
            else
            {
                LogRejected(result.Name, result.ErrorMessage ?? $"{result.ErrorCode}");
            }
        }

        // A client may delete a topic before this broker has seen it.
        using var timeout = new CancellationTokenSource(RequestTimeout, _parts.Options.Time);
        using var wait = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        await ((Task)_parts.Loader.WaitUntilAsync(latest => created.TrueForAll(latest.Topics.ByName.ContainsKey), wait.Token).AsTask())
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static int BrokersFor(DeclaredTopic topic) => Math.Max((int)topic.ReplicationFactor, 1);

    private static bool IsPossible(DeclaredTopic topic, MetadataImage image) => BrokersFor(topic) <= image.Cluster.Brokers.Values.Count(broker => broker.TakesReplicas);

    private static CreateTopicsRequest.CreatableTopic Describe(DeclaredTopic topic) => new()
    {
        Name = topic.Name,
        NumPartitions = topic.Partitions,
        ReplicationFactor = topic.ReplicationFactor,
        Configs = [.. topic.Configs.Keys.Select(name => new CreateTopicsRequest.CreatableTopicConfig { Name = name, Value = topic.Configs[name] })],
    };

    [LoggerMessage(Level = LogLevel.Warning, Message = "The declared topic {Topic} will be created when the cluster has {Brokers} brokers")]
    private partial void LogWaiting(string topic, int brokers);

    [LoggerMessage(Level = LogLevel.Error, Message = "The declared topic {Topic} cannot be created: {Reason}")]
    private partial void LogRejected(string topic, string reason);
}
