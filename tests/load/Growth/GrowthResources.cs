using System.Collections.Concurrent;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Load.Growth;

/// <summary>Creates topics, groups and ACLs with a random prefix, and removes exactly those.</summary>
internal sealed class GrowthResources(string bootstrapServers, short replicas, CancellationToken cancellation) : IDisposable
{
    private const int PartitionsPerTopic = 10;
    private const int TopicsPerRequest = 50;
    private const int AclsPerRequest = 500;
    private const int GroupClients = 8;

    // Each name is recorded before its request, because a request without a response may still have succeeded.
    private readonly HashSet<string> _topics = [];
    private readonly ConcurrentQueue<string> _groups = new();
    private readonly List<string> _principals = [];
    private int _lastNumber;

    public string Prefix { get; } = $"compat-growth-{Guid.NewGuid():N}";

    public RoutingClient Client { get; } = new(bootstrapServers, cancellation);

    /// <summary>Creates a topic for each partition count, and waits until all are served.</summary>
    public async Task<List<string>> CreateTopicsAsync(IEnumerable<int> partitionCounts)
    {
        var topics = partitionCounts
            .Select(count => new CreateTopicsRequest.CreatableTopic { Name = NewName(), NumPartitions = count, ReplicationFactor = replicas })
            .ToList();
        foreach (var some in topics.Chunk(TopicsPerRequest))
        {
            _topics.UnionWith(some.Select(topic => topic.Name));
            var response = await Client.SendAsync(new CreateTopicsRequest { TimeoutMs = RoutingClient.TimeoutMs, Topics = [.. some] });
            foreach (var topic in response.Topics)
            {
                RoutingClient.Check(topic.ErrorCode, "the creation of a topic");
                await Client.WaitForTopicAsync(topic.Name);
            }
        }

        return topics.ConvertAll(topic => topic.Name);
    }

    public async Task<(MetadataResponse.MetadataResponseTopic Topic, string Leader)> CreateTopicAsync() =>
        await Client.WaitForTopicAsync((await CreateTopicsAsync([1]))[0]);

    public Task DeleteTopicAsync(string name) => DeleteTopicsAsync(Client, [name], ErrorCode.None);

    /// <summary>Creates a group that has one offset and no members.</summary>
    public async Task<(string Name, string Coordinator)> CreateGroupAsync(RoutingClient client, MetadataResponse.MetadataResponseTopic topic)
    {
        var name = NewName();
        _groups.Enqueue(name);
        return (name, await client.AtCoordinatorAsync(name, coordinator => client.CommitAsync(name, topic, 0, coordinator)));
    }

    public Task AddPartitionsAsync(int count) => CreateTopicsAsync(Enumerable.Range(0, count).Chunk(PartitionsPerTopic).Select(some => some.Length));

    public async Task AddGroupsAsync(int count)
    {
        var (topic, _) = await CreateTopicAsync();
        await InParallelAsync(count, (client, _) => CreateGroupAsync(client, topic), cancellation);
    }

    /// <summary>Adds ACLs for users and topics that do not exist.</summary>
    /// <exception cref="NotSupportedException">The cluster has no authorizer.</exception>
    public async Task AddAclsAsync(int count)
    {
        foreach (var some in Enumerable.Range(0, count).Chunk(AclsPerRequest))
        {
            var principal = $"User:{NewName()}";
            _principals.Add(principal);
            var acls = some.Select(number => new CreateAclsRequest.AclCreation
            {
                ResourceType = (sbyte)AclResourceType.Topic,
                ResourceName = $"{NewName()}-acl",
                ResourcePatternType = (sbyte)(number % 2 == 0 ? AclPatternType.Literal : AclPatternType.Prefixed),
                Principal = principal,
                Host = "*",
                Operation = (sbyte)AclOperation.Write,
                PermissionType = (sbyte)AclPermissionType.Allow,
            });
            foreach (var result in (await Client.SendAsync(new CreateAclsRequest { Creations = [.. acls] })).Results)
            {
                if (result.ErrorCode == ErrorCode.SecurityDisabled)
                {
                    throw new NotSupportedException("the cluster has no authorizer");
                }

                RoutingClient.Check(result.ErrorCode, "the creation of an ACL");
            }
        }
    }

    /// <summary>Removes everything, also after a cancellation. A failure for one kind of resource does not stop the others.</summary>
    public Task RemoveAsync() => Task.WhenAll(RemoveGroupsAsync(), RemoveTopicsAsync(), RemoveAclsAsync());

    public void Dispose() => Client.Dispose();

    private Task RemoveGroupsAsync()
    {
        var groups = _groups.ToArray();
        return InParallelAsync(groups.Length, DeleteAsync, CancellationToken.None);

        Task DeleteAsync(RoutingClient client, int index) => client.AtCoordinatorAsync(groups[index], async coordinator =>
        {
            var code = (await client.SendAsync(new DeleteGroupsRequest { GroupsNames = [groups[index]] }, coordinator)).Results[0].ErrorCode;
            return code switch
            {
                ErrorCode.GroupIdNotFound => ErrorCode.None,

                // The member of an interrupted join expires soon, so this is retried.
                ErrorCode.NonEmptyGroup => ErrorCode.RequestTimedOut,
                _ => code,
            };
        });
    }

    private async Task RemoveTopicsAsync()
    {
        using var client = new RoutingClient(bootstrapServers, CancellationToken.None);
        foreach (var names in _topics.Chunk(TopicsPerRequest).ToList())
        {
            await DeleteTopicsAsync(client, names, ErrorCode.UnknownTopicOrPartition);
        }
    }

    private async Task RemoveAclsAsync()
    {
        const sbyte Any = 1;
        using var client = new RoutingClient(bootstrapServers, CancellationToken.None);
        foreach (var principal in _principals)
        {
            var filter = new DeleteAclsRequest.DeleteAclsFilter
            {
                PrincipalFilter = principal,
                ResourceTypeFilter = Any,
                ResourceNameFilter = null,
                PatternTypeFilter = Any,
                HostFilter = null,
                Operation = Any,
                PermissionType = Any,
            };
            var response = await client.SendAsync(new DeleteAclsRequest { Filters = [filter] });
            RoutingClient.Check(response.FilterResults[0].ErrorCode, "the deletion of ACLs", ErrorCode.SecurityDisabled);
        }
    }

    private async Task DeleteTopicsAsync(RoutingClient client, string[] names, ErrorCode accepted)
    {
        var response = await client.SendAsync(new DeleteTopicsRequest { TimeoutMs = RoutingClient.TimeoutMs, TopicNames = [.. names] }, version: 4);
        foreach (var result in response.Responses)
        {
            RoutingClient.Check(result.ErrorCode, "the deletion of a topic", accepted);
        }

        _topics.ExceptWith(names);
    }

    private Task InParallelAsync(int count, Func<RoutingClient, int, Task> action, CancellationToken stop) =>
        Task.WhenAll(Enumerable.Range(0, GroupClients).Select(async first =>
        {
            using var client = new RoutingClient(bootstrapServers, stop);
            for (var index = first; index < count; index += GroupClients)
            {
                await action(client, index);
            }
        }));

    private string NewName() => $"{Prefix}-{Interlocked.Increment(ref _lastNumber)}";
}
