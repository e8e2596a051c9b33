using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Checking.Histories;
using Compat.Checking.Setup;
using Compat.Client.Peers;
using Compat.Testing.Traffic;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Checking.Traffic;

/// <summary>The request with which the application first joined a group. It claims no partitions.</summary>
internal sealed record Join(string Group, IRequest Request);

/// <summary>Learns the application's library, topics, groups and transactions from its requests. It is thread-safe.</summary>
internal sealed class ClientProfile(string inputTopic)
{
    private const int MaxNames = 1000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Join> _joins = [];
    private readonly Dictionary<string, int> _assignments = [];
    private readonly HashSet<string> _withUnsentOffsets = [];
    private readonly RefusalLedger _refusals = new();
    private ClientLibrary? _consumerLibrary;

    public ClientFacts Facts { get; private set; } = new();

    public IReadOnlyList<string> TransactionalIds { get; private set; } = [];

    /// <summary>Whether it has looked for a group's coordinator.</summary>
    public bool UsesGroup { get; private set; }

    /// <summary>The join of the group that commits the input. Group ids may differ between runs.</summary>
    public Join FirstJoin(string? preferred)
    {
        lock (_lock)
        {
            if (_joins.Count == 0)
            {
                throw new CheckException("The application has joined no group.");
            }

            return _joins.GetValueOrDefault(Facts.Group ?? preferred ?? "") ?? _joins.Values.First();
        }
    }

    /// <summary>How often the application has got a new assignment or epoch in a group.</summary>
    public int AssignmentsIn(string group)
    {
        lock (_lock)
        {
            return _assignments.GetValueOrDefault(group);
        }
    }

    /// <summary>A killed instance may have ended between any two requests.</summary>
    public void ForgetInstance()
    {
        lock (_lock)
        {
            _withUnsentOffsets.Clear();
            Facts = Facts with { HasUnsentOffsets = false };
        }
    }

    public void OnRequest(HookedRequest request, ObservedRequest observed, List<Commit> commits, List<WrittenBatch> batches)
    {
        RequestNames named = observed.Names;
        lock (_lock)
        {
            TransactionalIds = Union(TransactionalIds, named.TransactionalIds);
            TrackUnsentOffsets(request, named.TransactionalIds);
            UsesGroup |= request.Body is FindCoordinatorRequest { KeyType: 0 };
            Facts = Facts with { Names = Union(Facts.Names, named.Topics) };

            // Some services only produce, and some clients name their software only on their first connection.
            Facts = Facts with { Library = Facts.Library ?? LibraryOf(request) };
            if (request.Body is FetchRequest or ShareFetchRequest or JoinGroupRequest)
            {
                _consumerLibrary ??= LibraryOf(request);
                Facts = Facts with { Reads = Union(Facts.Reads, named.Topics), Library = _consumerLibrary ?? Facts.Library };
            }

            if (commits.Find(commit => commit.Partition.Topic == inputTopic) is { } ofInput)
            {
                bool isTransactional = Facts.CommitsInTransactions || request.Body is TxnOffsetCommitRequest;
                Facts = Facts with { Group = ofInput.Group, CommitsInTransactions = isTransactional };
            }

            if (request.Body is ProduceRequest produce)
            {
                OnProduce(produce, batches, named.Topics);
            }

            if (observed.Events.OfType<ClientEvent.Joining>().FirstOrDefault() is { GroupType: var type, Member.Group: var group }
                && _joins.Count < MaxNames)
            {
                Facts = Facts with { GroupType = Facts.GroupType ?? type };
                _joins.TryAdd(group, new Join(group, Detach(request.Body)));
            }
        }
    }

    public void OnResponse(ApiKey api, IRequest request, IResponse response)
    {
        lock (_lock)
        {
            if (request is AddOffsetsToTxnRequest refused && response.FindErrors() is [_, ..])
            {
                _withUnsentOffsets.Remove(refused.TransactionalId);
                Facts = Facts with { HasUnsentOffsets = _withUnsentOffsets.Count > 0 };
            }

            _refusals.OnResponse(api, request, response);
            Facts = Facts with { MissingTopics = [.. _refusals.MissingTopics], Refusals = [.. _refusals.Refusals] };
        }
    }

    public void OnSuccess(List<ClientEvent> outcome)
    {
        string? reassigned = outcome.OfType<ClientEvent.Rebalanced>().FirstOrDefault()?.Group;
        lock (_lock)
        {
            if (reassigned is not null && _joins.ContainsKey(reassigned))
            {
                _assignments[reassigned] = AssignmentsIn(reassigned) + 1;
            }
        }
    }

    // One call of librdkafka sends both AddOffsetsToTxn and TxnOffsetCommit, so the application cannot cause a stall between them.
    private void TrackUnsentOffsets(HookedRequest request, List<string> transactionalIds)
    {
        ConnectionInfo connection = request.Context.Connection;
        if (request.Body is AddOffsetsToTxnRequest && ClientSoftware.IsLibrdkafka(connection.SoftwareName, connection.SoftwareVersion))
        {
            _withUnsentOffsets.UnionWith(transactionalIds);
        }
        else if (request.Body is TxnOffsetCommitRequest or EndTxnRequest or InitProducerIdRequest)
        {
            _withUnsentOffsets.ExceptWith(transactionalIds);
        }

        Facts = Facts with { HasUnsentOffsets = _withUnsentOffsets.Count > 0 };
    }

    private void OnProduce(ProduceRequest produce, List<WrittenBatch> batches, List<string> topics)
    {
        Facts = Facts with { Writes = Union(Facts.Writes, topics) };
        if (batches is [var first, ..])
        {
            bool isTransactional = !string.IsNullOrEmpty(produce.TransactionalId);
            Facts = Facts with { Acks = produce.Acks, IsIdempotent = first.IsIdempotent, UsesTransactions = isTransactional };
        }
    }

    private static ClientLibrary? LibraryOf(HookedRequest request)
    {
        string? assignor = (request.Body as JoinGroupRequest)?.Protocols.FirstOrDefault()?.Name;
        var announced = request.Body as ApiVersionsRequest;
        string software = announced?.ClientSoftwareName ?? request.Context.Connection.SoftwareName;
        string version = announced?.ClientSoftwareVersion ?? request.Context.Connection.SoftwareVersion;
        return ClientLibrary.Recognize(software, version, request.Context.ClientId, assignor);
    }

    // The metadata is a slice of the connection's buffer.
    private static IRequest Detach(IRequest request)
    {
        (request as JoinGroupRequest)?.Protocols.ForEach(protocol => protocol.Metadata = protocol.Metadata.ToArray());
        return request;
    }

    private static List<string> Union(IReadOnlyList<string> known, List<string> added)
    {
        List<string> all = [.. known.Union(added).Where(name => name.Length > 0)];
        if (all.Count > MaxNames)
        {
            throw new CheckException($"The application uses more than {MaxNames} topics or transactional ids, which is the check's limit.");
        }

        return all;
    }
}
