using Compat.Brokers.Peers;
using Compat.Brokers.Sharing;
using Compat.Client.Admin;
using Compat.Client.Peers;
using Compat.Coordination.Groups;
using Compat.Coordination.Transactions;
using Compat.Wire;
using Compat.Wire.Messages;
using ShareOffsetsRequest = Compat.Wire.Messages.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
using ShareOffsetsResponse = Compat.Wire.Messages.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup;

namespace Compat.Brokers.Views;

/// <summary>This broker's coordinators and connections. It reads them directly, because its own advertised address may be unreachable from inside a container.</summary>
internal sealed record LocalSources(
    int NodeId,
    GroupCoordinator Groups,
    TransactionCoordinator Transactions,
    SharePartitions Shares,
    Func<string, GroupCoordinatorConfig> ConfigOfGroup,
    Func<ShareOffsetsRequest, Task<ShareOffsetsResponse>> DescribeShareOffsets,
    Func<DescribeClientsResponse> DescribeClients);

/// <summary>Reads the groups, transactions and clients of one broker, once. A failed request leaves its part empty, and the other parts stay.</summary>
internal sealed class BrokerReader(
    int brokerId, LocalSources local, PeerClient brokers, ForeignShareOffsets foreignShares, TimeSpan timeout, CancellationToken deadline)
{
    // The versions that fetch several groups at once and name topics.
    private const short FirstOffsetFetch = 8;
    private const short LastOffsetFetch = 9;

    private readonly Dictionary<string, GroupView> _described = [];
    private readonly Dictionary<string, GroupView> _offsets = [];
    private string? _failure;
    private string? _shareOffsetsFailure;

    /// <summary>Returns the broker's part of the overview. Only share groups have their lag yet.</summary>
    public async Task<ClusterOverview> ReadAsync()
    {
        List<GroupView> listed = await ListGroupsAsync();
        ListTransactionsResponse transactions = await AskAsync(new ListTransactionsRequest(), async () => await local.Transactions.ListAsync(new()));
        Note(transactions.ErrorCode);
        DescribeClientsResponse described = await AskAsync(
            ApiKey.DescribeClients,
            () => brokers.DescribeClientsAsync(brokerId, timeout, deadline),
            () => Task.FromResult(local.DescribeClients()));
        Note(described.ErrorCode);

        await DescribeAsync(listed);

        // Last, because the broker asks other brokers for these and may miss the deadline.
        if (ShareOffsetsRequestFor(listed) is { } shares)
        {
            PeerSupport peer = await brokers.Directory.FindSupportAsync(brokerId, TimeSpan.Zero);
            await (peer.Kind == PeerKind.Foreign ? ReadRecentShareOffsetsAsync(shares) : ReadShareOffsetsAsync(shares));
        }

        _failure ??= _shareOffsetsFailure;
        return new ClusterOverview(
            listed.ConvertAll(group => group with
            {
                Coordinator = brokerId,
                Members = _described.GetValueOrDefault(group.Id, group).Members,
                Offsets = [.. _offsets.GetValueOrDefault(group.Id, group).Offsets.Where(offset => offset.Offset >= 0)],
            }),
            transactions.TransactionStates.ConvertAll(each => new TransactionView(each.TransactionalId, each.ProducerId, each.TransactionState, brokerId)),
            described.Clients.ConvertAll(each => new ClientView(each.ClientId, each.SoftwareName, each.SoftwareVersion, each.Host, each.Port, each.Principal, brokerId)),
            _failure is null ? [] : [new UnansweredBroker(brokerId, _failure)]);
    }

    /// <summary>Returns the reports of some groups, or of all for no ids. A failure goes to <paramref name="result"/>.</summary>
    public async Task<List<ReportGroupsResponse.GroupReport>> ReadReportsAsync(
        List<string> ids, GroupReports result, Func<IEnumerable<TopicPartition>, Task<PartitionEnds>> findEnds)
    {
        List<ReportGroupsResponse.GroupReport> reports;
        PeerSupport peer = await brokers.Directory.FindSupportAsync(brokerId, timeout);
        if (peer.Kind == PeerKind.Foreign)
        {
            reports = await StandardReports.CreateAsync(await ReadWholeGroupsAsync(ids), findEnds);
        }
        else
        {
            ReportGroupsResponse response = await AskAsync(
                ApiKey.ReportGroups,
                () => brokers.ReportGroupsAsync(brokerId, ids, timeout, deadline),
                () => local.Groups.ReportAsync(ids));
            Note(response.ErrorCode);
            reports = response.Reports;
        }

        lock (result)
        {
            if (_failure is not null)
            {
                result.Unanswered.Add(new UnansweredBroker(brokerId, _failure) { HasSomeGroups = reports.Count > 0 });
            }

            if (_shareOffsetsFailure is not null)
            {
                result.WithoutShareOffsets.Add(new UnansweredBroker(brokerId, _shareOffsetsFailure));
            }
        }

        return reports;
    }

    /// <summary>Describes the transaction of a producer id; null unless this broker coordinates it.</summary>
    public async Task<DescribeTransactionsResponse.TransactionStateData?> FindTransactionAsync(long producerId)
    {
        var list = new ListTransactionsRequest { ProducerIdFilters = [producerId] };
        if ((await AskAsync(list, async () => await local.Transactions.ListAsync(list))).TransactionStates is not [var listed, ..])
        {
            return null;
        }

        var describe = new DescribeTransactionsRequest { TransactionalIds = [listed.TransactionalId] };
        return (await AskAsync(describe, async () => await local.Transactions.DescribeAsync(describe))).TransactionStates.FirstOrDefault();
    }

    /// <summary>
    /// Reads groups with Kafka's requests. A group whose members or offsets are missing is left out, as a failure. Only the list of all
    /// groups accepts old or missing share offsets, because no change is planned from it.
    /// </summary>
    private async Task<List<GroupView>> ReadWholeGroupsAsync(List<string> ids)
    {
        List<GroupView> listed = await ListGroupsAsync();
        HashSet<string> wanted = [.. ids];
        listed.RemoveAll(group => wanted.Count > 0 && !wanted.Contains(group.Id));
        await DescribeAsync(listed);
        bool isList = ids.Count == 0;
        if (ShareOffsetsRequestFor(_described.Values) is { } shares)
        {
            await (isList ? ReadRecentShareOffsetsAsync(shares) : ReadCurrentShareOffsetsAsync(shares));
        }

        List<GroupView> groups = [];
        foreach (GroupView group in _described.Values)
        {
            if (_offsets.GetValueOrDefault(group.Id) is { Error: ErrorCode.None } stored)
            {
                groups.Add(group with { Offsets = stored.Offsets });
            }
            else if (isList && group.Type == GroupView.Share)
            {
                groups.Add(group);
            }
        }

        return groups;
    }

    private async Task<List<GroupView>> ListGroupsAsync()
    {
        const int mayDescribe = 1 << (int)AclOperation.Describe;
        ListGroupsResponse listed = await AskAsync(new ListGroupsRequest(), async () => await local.Groups.ListGroupsAsync(new()));
        Note(listed.ErrorCode);

        // Without this right, ListGroups omits groups and reports no error.
        DescribeClusterResponse cluster = await AskAsync(
            new DescribeClusterRequest { IncludeClusterAuthorizedOperations = true },
            () => Task.FromResult(new DescribeClusterResponse { ClusterAuthorizedOperations = mayDescribe }));
        if ((cluster.ClusterAuthorizedOperations & mayDescribe) == 0)
        {
            _failure ??= $"the user of broker {local.NodeId} lacks the right Describe on the cluster";
        }

        return listed.Groups.ConvertAll(GroupResponses.ToView);
    }

    private async Task DescribeAsync(List<GroupView> groups)
    {
        ILookup<string, string> byType = groups.ToLookup(group => group.Type, group => group.Id);
        foreach (IGrouping<string, string> type in byType)
        {
            await ReadMembersAsync(type.Key, [.. type]);
        }

        await ReadOffsetsAsync(byType.Where(type => type.Key != GroupView.Share).SelectMany(type => type));
    }

    private async Task ReadMembersAsync(string type, List<string> ids)
    {
        GroupCoordinator groups = local.Groups;
        switch (type)
        {
            case GroupView.Consumer:
                (await AskAsync(new ConsumerGroupDescribeRequest { GroupIds = ids }, async () => new ConsumerGroupDescribeResponse { Groups = await groups.DescribeConsumerGroupsAsync(ids) }))
                    .Groups.ForEach(group => Add(GroupResponses.ToView(group)));
                break;
            case GroupView.Share:
                (await AskAsync(new ShareGroupDescribeRequest { GroupIds = ids }, async () => new ShareGroupDescribeResponse { Groups = await groups.DescribeShareGroupsAsync(ids) }))
                    .Groups.ForEach(group => Add(GroupResponses.ToView(group)));
                break;
            case GroupView.Streams:
                (await AskAsync(new StreamsGroupDescribeRequest { GroupIds = ids }, async () => new StreamsGroupDescribeResponse { Groups = await groups.DescribeStreamsGroupsAsync(ids) }))
                    .Groups.ForEach(group => Add(GroupResponses.ToView(group)));
                break;
            default:
                (await AskAsync(new DescribeGroupsRequest { Groups = ids }, async () => new DescribeGroupsResponse { Groups = await groups.DescribeGroupsAsync(ids, default) }))
                    .Groups.ForEach(group => Add(GroupResponses.ToView(group)));
                break;
        }

        void Add(GroupView group)
        {
            Note(group.Error);
            if (group.Error == ErrorCode.None)
            {
                _described[group.Id] = group;
            }
        }
    }

    private async Task ReadOffsetsAsync(IEnumerable<string> ids)
    {
        var request = new OffsetFetchRequest { Groups = [.. ids.Select(id => new OffsetFetchRequest.OffsetFetchRequestGroup { GroupId = id, Topics = null })] };
        OffsetFetchResponse response = request.Groups.Count == 0 ? new() : await AskAsync(
            new PeerRequest<OffsetFetchResponse>(ApiKey.OffsetFetch, FirstOffsetFetch, LastOffsetFetch, _ => request, timeout),
            async () => new() { Groups = [.. await Task.WhenAll(request.Groups.Select(group => local.Groups.FetchOffsetsAsync(group, requireStable: false).AsTask()))] });
        response.Groups.ForEach(group => AddOffsets(GroupResponses.ToView(group)));
    }

    private static DescribeShareGroupOffsetsRequest? ShareOffsetsRequestFor(IEnumerable<GroupView> groups)
    {
        List<ShareOffsetsRequest> shares =
            [.. groups.Where(group => group.Type == GroupView.Share).Select(group => new ShareOffsetsRequest { GroupId = group.Id, Topics = null })];
        return shares.Count == 0 ? null : new() { Groups = shares };
    }

    private async Task ReadRecentShareOffsetsAsync(DescribeShareGroupOffsetsRequest request)
    {
        HashSet<string> missing = [.. request.Groups.Select(group => group.GroupId)];
        foreach (GroupView group in await foreignShares.ReadRecentAsync(brokerId, request, deadline))
        {
            if (missing.Remove(group.Id))
            {
                _offsets[group.Id] = group;
                _shareOffsetsFailure ??= FailureOf(group.Error);
            }
        }

        if (missing.Count > 0)
        {
            _shareOffsetsFailure ??= NoAnswerTo(ApiKey.DescribeShareGroupOffsets);
        }
    }

    private async Task ReadCurrentShareOffsetsAsync(DescribeShareGroupOffsetsRequest request)
    {
        using PeerResult<DescribeShareGroupOffsetsResponse> answer = await foreignShares.ReadCurrentAsync(brokerId, request);
        _failure ??= answer.Reason;
        if (answer.IsAnswered)
        {
            answer.Response.Groups.ForEach(group => AddOffsets(GroupResponses.ToView(group)));
        }
    }

    private async Task ReadShareOffsetsAsync(DescribeShareGroupOffsetsRequest request)
    {
        DescribeShareGroupOffsetsResponse response = await AskAsync(
            request, async () => new DescribeShareGroupOffsetsResponse { Groups = [.. await Task.WhenAll(request.Groups.Select(local.DescribeShareOffsets))] });
        response.Groups.ForEach(group => AddOffsets(GroupResponses.ToView(group)));
    }

    private void AddOffsets(GroupView group)
    {
        Note(group.Error);
        _offsets[group.Id] = group;
    }

    private Task<TResponse> AskAsync<TResponse>(IRequest<TResponse> request, Func<Task<TResponse>> answerLocally)
        where TResponse : class, IWireMessage<TResponse>, new() => AskAsync(PeerRequest.Of(request, timeout), answerLocally);

    private Task<TResponse> AskAsync<TResponse>(PeerRequest<TResponse> request, Func<Task<TResponse>> answerLocally)
        where TResponse : class, IWireMessage<TResponse>, new() =>
        AskAsync(request.Key, () => brokers.Channels.SendAsync(brokerId, request, deadline).AsTask(), answerLocally);

    /// <summary>Returns the broker's response, or an empty one after a failure.</summary>
    private async Task<TResponse> AskAsync<TResponse>(
        ApiKey api, Func<Task<PeerResult<TResponse>>> send, Func<Task<TResponse>> answerLocally)
        where TResponse : class, IWireMessage<TResponse>, new()
    {
        try
        {
            deadline.ThrowIfCancellationRequested();
            if (brokerId == local.NodeId)
            {
                return await answerLocally().WaitAsync(deadline);
            }

            // The response keeps its frame, because the assignments of classic members are slices of it.
            PeerResult<TResponse> answer = await send();
            _failure ??= answer.Reason;
            return answer.IsAnswered ? answer.Response : new();
        }
        catch (OperationCanceledException)
        {
            _failure ??= NoAnswerTo(api);
            return new();
        }
    }

    private string NoAnswerTo(ApiKey api) => $"no answer to {api} within {timeout.TotalMilliseconds:F0} ms";

    private void Note(ErrorCode error) => _failure ??= FailureOf(error);

    /// <summary>A group that was deleted after it was listed is not a failure.</summary>
    private static string? FailureOf(ErrorCode error) => error is ErrorCode.None or ErrorCode.GroupIdNotFound ? null : error.KafkaName();
}
