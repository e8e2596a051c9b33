namespace Compat.Sequences.Tests;

/// <summary>The applications and the administrator of one sequence. This part has their connections, names and topics.</summary>
internal abstract partial class SequenceClient(ClientContext context) : IDisposable
{
    protected const sbyte GroupResource = 32;
    protected const string LockDuration = "share.record.lock.duration.ms";

    private const sbyte TopicResource = 2;

    private readonly Dictionary<string, SequenceConnection> _connections = [];
    private readonly Dictionary<string, Uuid> _topicIds = [];
    private int _lastMark = 30_000;

    public Expectation Expected { get; set; } = new(default, _ => true);

    protected Pace Pace => context.Pace;

    protected bool IsPatient => Pace != Pace.Quick;

    protected string Prefix => context.Prefix;

    protected string Group => Prefix + "group";

    protected SortedDictionary<string, int> PartitionCounts { get; } = new(StringComparer.Ordinal);

    [Step("create")]
    public async Task<object?> CreateAsync(string topic, int partitions, Dictionary<string, object?>? settings = null)
    {
        CreateTopicsRequest.CreatableTopic wanted = new() { Name = Prefix + topic, NumPartitions = partitions, ReplicationFactor = 1 };
        foreach ((string name, object? value) in (settings ?? []).Where(setting => setting.Value is not null))
        {
            wanted.Configs.Add(new() { Name = name, Value = $"{value}" });
        }

        var result = (await AskAsync(new CreateTopicsRequest { Topics = [wanted] }, 7)).Topics[0];
        if (result.ErrorCode == ErrorCode.None)
        {
            _topicIds[topic] = result.TopicId;
            PartitionCounts[topic] = partitions;
            await AwaitMetadataAsync();
        }

        return result.ErrorCode;
    }

    [Step("delete")]
    public async Task<object?> DeleteAsync(string topic)
    {
        var response = await AskAsync(new DeleteTopicsRequest { TopicNames = [Prefix + topic], TimeoutMs = Polling.PatienceMs }, 5);
        PartitionCounts.Remove(topic);
        foreach (ProducerSession writer in _writers.Values)
        {
            writer.Forget(topic);
        }

        await AwaitMetadataAsync();
        return response.Responses[0].ErrorCode;
    }

    [Step("recreate")]
    public async Task<object?> RecreateAsync(string topic, int partitions, Dictionary<string, object?>? settings = null) =>
        new[] { await DeleteAsync(topic), await CreateAsync(topic, partitions, settings) };

    [Step("grow")]
    public async Task<object?> GrowAsync(string topic, int partitions)
    {
        CreatePartitionsRequest request = new() { Topics = [new() { Name = Prefix + topic, Count = partitions, Assignments = null }], TimeoutMs = Polling.PatienceMs };
        ErrorCode error = (await AskAsync(request, 3)).Results[0].ErrorCode;
        if (error == ErrorCode.None)
        {
            PartitionCounts[topic] = partitions;
            await AwaitMetadataAsync();
        }

        return error;
    }

    [Step("configure")]
    public Task<object?> ConfigureAsync(string topic, Dictionary<string, object?> settings) => ApplyAsync(TopicResource, Prefix + topic, settings);

    public virtual Task BeforeRestartAsync() => Task.CompletedTask;

    [Step("restart")]
    public virtual async Task AfterRestartAsync()
    {
        DisconnectAll();
        await AwaitMetadataAsync();
        foreach ((string topic, int count) in PartitionCounts)
        {
            foreach (int partition in Enumerable.Range(0, count))
            {
                var found = await Polling.UntilAsync(() => FindOffsetAsync(topic, partition, Latest), each => each.ErrorCode == ErrorCode.None);
                Assert.True(found.ErrorCode == ErrorCode.None, $"The partition {topic}{partition} stays offline: {found.ErrorCode}");
            }
        }
    }

    public void Dispose() => DisconnectAll();

    protected SequenceConnection ConnectionOf(string owner)
    {
        if (!_connections.ContainsKey(owner))
        {
            _connections[owner] = new(context.Port);
        }

        return _connections[owner];
    }

    protected void Disconnect(string owner)
    {
        _connections.Remove(owner, out SequenceConnection? connection);
        connection?.Dispose();
    }

    protected Task<T> AskAsync<T>(IRequest<T> request, int version, string owner = "")
        where T : IWireMessage<T>, IResponse => ConnectionOf(owner).AskAsync(request, version);

    /// <summary>The id that the topic has, or last had.</summary>
    protected Uuid IdOf(string topic) => _topicIds[topic];

    /// <summary>The sequence's name for a topic, of which a response has the name or the id.</summary>
    protected string TopicOf(string name, Uuid id = default) =>
        name.Length > 0 ? name.Replace(Prefix, "", StringComparison.Ordinal) : _topicIds.Keys.FirstOrDefault(topic => IdOf(topic) == id, "former");

    protected async Task<object?> ApplyAsync(sbyte resourceType, string name, Dictionary<string, object?> settings)
    {
        ErrorCode error = await AlterAsync(resourceType, name, settings);
        await AwaitMetadataAsync();
        return error;
    }

    private void DisconnectAll() => _connections.Keys.ToList().ForEach(Disconnect);

    private async Task<ErrorCode> AlterAsync(sbyte resourceType, string name, Dictionary<string, object?> settings)
    {
        const sbyte Set = 0;
        const sbyte Delete = 1;
        IncrementalAlterConfigsRequest.AlterConfigsResource resource = new() { ResourceType = resourceType, ResourceName = name };
        foreach ((string key, object? value) in settings)
        {
            resource.Configs.Add(new() { Name = key, ConfigOperation = value is null ? Delete : Set, Value = value?.ToString() });
        }

        return (await AskAsync(new IncrementalAlterConfigsRequest { Resources = [resource] }, 1)).Responses[0].ErrorCode;
    }

    // Kafka shows a change before it has applied it, but applies changes in order. So this waits for two further changes.
    private async Task AwaitMetadataAsync()
    {
        string name = Prefix + "mark";
        DescribeConfigsRequest request = new() { Resources = [new() { ResourceType = GroupResource, ResourceName = name, ConfigurationKeys = [LockDuration] }] };
        for (int change = 0; change < 2; change++)
        {
            _lastMark++;
            string mark = $"{_lastMark}";
            await AlterAsync(GroupResource, name, new() { [LockDuration] = mark });
            Assert.Equal(mark, await Polling.UntilAsync(async () => (await AskAsync(request, 4)).Results[0].Configs[0].Value, value => value == mark));
        }
    }
}
