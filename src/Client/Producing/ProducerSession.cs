using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Producing;

/// <summary>
/// A producer's requests for its identity and its transaction. It adds each partition explicitly, which every broker from Kafka 2.1 on accepts. It has one
/// caller at a time.
/// </summary>
internal sealed class ProducerSession(KafkaClient client, ProducerOptions options)
{
    private const short FirstWithEpochBump = 3;
    private const short LastAddPartitionsOfClients = 3;

    // Later versions belong to the protocol that adds partitions implicitly (KIP-890).
    private const short LastExplicitEndTxn = 4;

    private readonly HashSet<TopicPartition> _added = [];
    private bool _isOpen;

    /// <summary>The identity for partitions that need one; null until the next <see cref="InitializeOnceAsync"/>.</summary>
    public ProducerIdentity? Identity { get; set; }

    private Destination Coordinator => options.TransactionalId is { } id ? Destination.Transaction(id) : Destination.Any;

    private string Subject => options.TransactionalId is { } id ? $"transactional id {id}" : "idempotent producer";

    public bool Contains(TopicPartition partition) => _added.Contains(partition);

    /// <summary>Gets a new identity. A transactional producer names its former one, so that it stays fenced if another process has taken over.</summary>
    public async Task<ProducerIdentity> InitializeOnceAsync(CancellationToken cancellation)
    {
        InitProducerIdRequest Build(short version) => new()
        {
            TransactionalId = options.TransactionalId,
            TransactionTimeoutMs = (int)options.TransactionTimeout.TotalMilliseconds,
            ProducerId = version >= FirstWithEpochBump ? Identity?.Id ?? -1 : -1,
            ProducerEpoch = version >= FirstWithEpochBump ? Identity?.Epoch ?? -1 : (short)-1,
        };
        InitProducerIdResponse response = await client.SendOnceAsync(Coordinator, client.Request(ApiKey.InitProducerId, Build), each => each.ErrorCode, cancellation);
        KafkaException.ThrowIfError(response.ErrorCode, Subject);
        _isOpen = false;
        _added.Clear();
        return Identity = new ProducerIdentity(response.ProducerId, response.ProducerEpoch);
    }

    public async Task AddOnceAsync(List<TopicPartition> partitions, CancellationToken cancellation)
    {
        var request = new AddPartitionsToTxnRequest
        {
            V3AndBelowTransactionalId = options.TransactionalId!,
            V3AndBelowProducerId = Identity!.Id,
            V3AndBelowProducerEpoch = Identity.Epoch,
            V3AndBelowTopics =
            [
                .. partitions.GroupBy(partition => partition.Topic, partition => partition.Partition)
                    .Select(topic => new AddPartitionsToTxnRequest.AddPartitionsToTxnTopic { Name = topic.Key, Partitions = [.. topic] }),
            ],
        };
        _isOpen = true;
        AddPartitionsToTxnResponse response = await client.SendOnceAsync(Coordinator, client.Request(request, maxVersion: LastAddPartitionsOfClients), errorOf: null, cancellation);
        foreach (AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult topic in response.ResultsByTopicV3AndBelow)
        {
            // If one partition is rejected, the others get OPERATION_NOT_ATTEMPTED.
            if (topic.ResultsByPartition.Find(each => each.PartitionErrorCode is not (ErrorCode.None or ErrorCode.OperationNotAttempted)) is { } refused)
            {
                throw KafkaException.Of(new TopicPartition(topic.Name, refused.PartitionIndex), refused.PartitionErrorCode);
            }
        }

        _added.UnionWith(partitions);
    }

    /// <summary>Commits or aborts the open transaction, if there is one.</summary>
    public async Task EndAsync(bool commit, CancellationToken cancellation)
    {
        if (_isOpen)
        {
            var request = new EndTxnRequest { TransactionalId = options.TransactionalId!, ProducerId = Identity!.Id, ProducerEpoch = Identity.Epoch, Committed = commit };
            ErrorCode error = (await client.SendAsync(Coordinator, client.Request(request, maxVersion: LastExplicitEndTxn), each => each.ErrorCode, cancellation)).ErrorCode;

            // The coordinator has nothing to abort if it accepted no partition.
            KafkaException.ThrowIfError(!commit && error == ErrorCode.InvalidTxnState && _added.Count == 0 ? ErrorCode.None : error, Subject);
        }

        _isOpen = false;
        _added.Clear();
    }
}
