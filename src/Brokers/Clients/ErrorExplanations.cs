using Compat.Brokers.Requests;
using Compat.Platform.Network;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Clients;

/// <summary>Gives an error its plain sentence and the setting that decides, from the broker's state at that time.</summary>
internal sealed class ErrorExplanations(ClientSources sources, RequestContext request, RequestReport report, ResponseError error)
{
    private string Topic => report.Topic ?? "the topic";

    private Partition? Replica => sources.FindReplica(report.Topic, error.Partition);

    /// <summary>Explains a connection that the broker has closed.</summary>
    public static void ExplainClose(RequestReport report, CloseReason reason)
    {
        bool isLoginRefused = reason.Kind is CloseKind.WrongCredentials or CloseKind.UnsupportedMechanism;
        report.IsFailed = true;
        report.Error = isLoginRefused ? ErrorCode.SaslAuthenticationFailed.KafkaName() : null;
        report.Message = $"The broker closed the client's connection: {ClientIdentity.Clip(reason.Text).TrimEnd('.')}.";
        (report.Reason, report.Setting) = reason.Kind switch
        {
            CloseKind.TlsMismatch => (Reasons.Tls, "security.protocol"),
            CloseKind.TlsFailed => (Reasons.Tls, "ssl.truststore.location"),
            CloseKind.NoClientCertificate => (Reasons.Tls, "ssl.keystore.location"),
            CloseKind.UnmappedCertificate => (Reasons.Tls, "ssl.principal.mapping.rules"),
            CloseKind.WrongCredentials => (Reasons.Login, "sasl.jaas.config"),
            CloseKind.UnsupportedMechanism => (Reasons.Login, "sasl.mechanism"),
            CloseKind.NotLoggedIn => (Reasons.Login, "security.protocol"),
            CloseKind.LoginTooLarge => (Reasons.Login, "sasl.server.max.receive.size"),
            CloseKind.LoginTimeout => (Reasons.Login, null),
            CloseKind.RequestTooLarge => (Reasons.TooLarge, "socket.request.max.bytes"),
            CloseKind.TooManyConnections => (Reasons.Closed, "max.connections.per.ip"),
            CloseKind.ConnectionRate => (Reasons.Closed, "connection_creation_rate"),
            _ => (Reasons.Closed, null),
        };
    }

    public void Explain()
    {
        string? normalStep = DescribeNormalStep();
        report.IsFailed = normalStep is null;
        Explanation? explanation = normalStep is null
            ? ExplainRecords() ?? ExplainGroup() ?? ExplainOthers()
            : new Explanation($"A normal step: {normalStep}.", Reason: Reasons.Retry);
        string defaultReason = error.Code.IsRetriable() ? Reasons.Retry : Reasons.Error;
        report.Reason = explanation?.Reason ?? defaultReason;
        if (explanation is null)
        {
            report.Message = error.Code.Message();
            report.Detail = ClientIdentity.Clip(error.Message);
        }
        else
        {
            report.Message = explanation.Message;
            report.Setting = explanation.Setting;
        }

        if (request.UnsentResponse is not null)
        {
            report.Message += " With acks=0 the broker can only close the connection.";
        }
    }

    /// <summary>Describes an error that every healthy client gets; null for other errors.</summary>
    private string? DescribeNormalStep() => error.Code switch
    {
        ErrorCode.MemberIdRequired => "the coordinator gave the new member its id, and the member joins again",
        ErrorCode.RebalanceInProgress when request.ApiKey == ApiKey.Heartbeat => "the group rebalances, and the member joins again",
        ErrorCode.UnsupportedVersion when request.ApiKey == ApiKey.ApiVersions => "the client asks again in an older version",
        ErrorCode.GroupIdNotFound when request.ApiKey == ApiKey.ConsumerGroupDescribe =>
            "the group does not use the consumer protocol, and the client asks again with DescribeGroups",
        ErrorCode.RebootstrapRequired => "another cluster or node has this address now, and the client bootstraps again",
        ErrorCode.FetchSessionIdNotFound => "the fetch session has ended, and the client starts another",
        _ => null,
    };

    private Explanation? ExplainRecords() => error.Code switch
    {
        ErrorCode.UnknownTopicOrPartition => ExplainUnknownTopic(),
        ErrorCode.UnknownTopicId => new(
            "The client uses the id of a topic that was deleted. It must refresh its metadata.", "metadata.max.age.ms", Reasons.Retry),
        ErrorCode.MessageTooLarge when Replica is { } replica => new(
            $"{DescribeBatch()} is larger than max.message.bytes={replica.Log.Config.MaxMessageBytes} of {Topic}.{Detail("decompress")}",
            "max.message.bytes",
            Reasons.TooLarge),
        ErrorCode.RecordListTooLarge => new($"{DescribeBatch()} is larger than a segment of {Topic}.", "segment.bytes", Reasons.TooLarge),
        ErrorCode.NotEnoughReplicas when request.Request is ProduceRequest { TransactionalId: not null }
            && Replica is { HasEnoughInSync: true } => new(
            "The transaction coordinator has not confirmed the partition. It is loading, unreachable, or still ends the previous "
            + "transaction. The client retries."),
        ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend when Replica is { HasEnoughInSync: false } replica => new(
            $"Partition {error.Partition} of {Topic} has {Wording.Count(replica.InSyncReplicas.Length, "replica")} in sync, "
            + $"and acks=all needs min.insync.replicas={replica.Log.Config.MinInsyncReplicas}.",
            "min.insync.replicas",
            Reasons.Replicas),
        ErrorCode.RequestTimedOut when request.Request is ProduceRequest produce => new(
            $"The replicas in sync did not copy the records within {Wording.Duration(produce.TimeoutMs)}. "
            + "The records are in the leader's log.",
            "request.timeout.ms",
            Reasons.Replicas),
        ErrorCode.OffsetOutOfRange when Replica is { } replica => new(
            $"The consumer asked for an offset outside of partition {error.Partition} of {Topic}, "
            + $"which starts at {replica.Log.LogStartOffset} and ends at {replica.HighWatermark}.",
            "auto.offset.reset"),
        ErrorCode.NotLeaderOrFollower => new("This broker does not lead the partition. The client refreshes its metadata and retries."),
        ErrorCode.LeaderNotAvailable => new("The partition has no leader. Its topic is new, or its replicas in sync are down."),
        ErrorCode.InvalidTimestamp => new(
            ClientIdentity.Clip(error.Message) ?? error.Code.Message(),
            ErrorMentions("before") ? "message.timestamp.before.max.ms" : "message.timestamp.after.max.ms"),
        ErrorCode.InvalidRecord when Replica is { Log.Config.CleanupCompact: true } && HasRecordWithoutKey() => new(
            $"The broker rejected a record. {Topic} is compacted, so each record needs a key.", "cleanup.policy"),
        ErrorCode.OutOfOrderSequenceNumber => new(
            "An earlier batch of this idempotent producer is missing, so the broker rejects the later ones.", "enable.idempotence"),
        _ => null,
    };

    private Explanation? ExplainGroup() => error.Code switch
    {
        ErrorCode.UnknownMemberId => new(
            "The group has no member with this id, so the client must join again. The group's page names a cause if the broker saw one."),
        ErrorCode.IllegalGeneration or ErrorCode.FencedMemberEpoch or ErrorCode.StaleMemberEpoch => new(
            "The group has rebalanced since this member got its partitions. The member must catch up with that first.",
            Reason: Reasons.Retry),
        ErrorCode.RebalanceInProgress => new("The group rebalances. The member must join again first.", Reason: Reasons.Retry),
        ErrorCode.FencedInstanceId or ErrorCode.UnreleasedInstanceId => new(
            "Another member of the group has the same instance id.", "group.instance.id"),
        ErrorCode.InconsistentGroupProtocol => new(
            "The member has no protocol or assignor in common with the group's other members.", "partition.assignment.strategy"),
        ErrorCode.InvalidSessionTimeout => new(
            "The member's session timeout is outside of the broker's group.min.session.timeout.ms and group.max.session.timeout.ms.",
            "session.timeout.ms"),
        ErrorCode.GroupMaxSizeReached => new("The group has as many members as it may have.", request.ApiKey switch
        {
            ApiKey.ConsumerGroupHeartbeat => "group.consumer.max.size",
            ApiKey.ShareGroupHeartbeat => "group.share.max.size",
            ApiKey.StreamsGroupHeartbeat => "group.streams.max.size",
            _ => "group.max.size",
        }),
        ErrorCode.OffsetMetadataTooLarge => new(
            "The metadata of the committed offset is too long.", "offset.metadata.max.bytes", Reasons.TooLarge),
        ErrorCode.InvalidRecordState => new(
            "The member no longer holds the record that it acknowledges. Its lock has probably expired.", "share.record.lock.duration.ms"),
        ErrorCode.UnstableOffsetCommit => new(
            "An open transaction has offsets of this group, so the consumer waits until it ends. If its producer was killed, "
            + "a new one with the same transactional.id ends it at once. Otherwise it lasts for transaction.timeout.ms.",
            "transaction.timeout.ms",
            Reasons.Retry),
        ErrorCode.NotCoordinator => new("This broker is not the coordinator. The client looks it up again."),
        ErrorCode.CoordinatorNotAvailable => new(
            "The coordinator's partition is being created, has no leader, or has too few replicas in sync. The client retries."),
        _ => null,
    };

    private Explanation? ExplainOthers() => error.Code switch
    {
        ErrorCode.TopicAuthorizationFailed => ExplainDenial($"topic {report.Topic}"),
        ErrorCode.GroupAuthorizationFailed => ExplainDenial($"group {report.Group}"),
        ErrorCode.TransactionalIdAuthorizationFailed when request.Denials > 0 => ExplainDenial("its transactional id"),
        ErrorCode.ClusterAuthorizationFailed => ExplainDenial("the cluster"),
        ErrorCode.ProducerFenced or ErrorCode.InvalidProducerEpoch => new(
            "Another producer has started with the same transactional id, or the transaction exceeded transaction.timeout.ms.",
            "transactional.id"),
        ErrorCode.InvalidTransactionTimeout => new(
            "The producer's transaction.timeout.ms is above the broker's limit.", "transaction.max.timeout.ms"),
        ErrorCode.ConcurrentTransactions => new(
            "The producer's previous transaction is still being completed. The client retries.", Reason: Reasons.Retry),
        ErrorCode.ThrottlingQuotaExceeded => new(
            "The client creates or deletes partitions faster than its quota allows.", "controller_mutation_rate", Reasons.Quota),
        ErrorCode.IllegalSaslState when request.Connection.Protocol is SecurityProtocol.Plaintext or SecurityProtocol.Ssl => new(
            "The client tries a SASL login at a listener without one. "
            + $"It needs security.protocol={SecurityProtocols.NameOf(request.Connection.Protocol)}.",
            "security.protocol",
            Reasons.Login),
        ErrorCode.TopicDeletionDisabled => new("This cluster does not delete topics.", "delete.topic.enable"),
        _ => null,
    };

    private Explanation ExplainDenial(string resource)
    {
        string right = request.Denials > 0 ? $"{request.DeniedOperation} on" : "for";
        string message = $"{report.Client.User} lacks the right {right} {resource.TrimEnd()}. An ACL must allow it.";
        return new(message, "authorizer.class.name", Reasons.Denied);
    }

    /// <summary>Null if the partition exists by now, or if the request creates its topic.</summary>
    private Explanation? ExplainUnknownTopic()
    {
        if (report.Topic is not null && sources.Partitions.Image.Topics.TryGet(report.Topic, out TopicImage? topic))
        {
            if (error.Partition < topic.Partitions.Length)
            {
                return null;
            }

            string count = Wording.Count(topic.Partitions.Length, "partition");
            return new($"Topic {Topic} has {count}, so there is no partition {error.Partition}.", "num.partitions", Reasons.UnknownTopic);
        }

        string missing = $"Topic {Topic} does not exist";
        if (request.Request is not MetadataRequest metadata)
        {
            return new($"{missing}.", Reason: Reasons.UnknownTopic);
        }

        if (!sources.Config.Topics.AutoCreateEnable)
        {
            return new($"{missing}, and the broker does not create topics on demand.", "auto.create.topics.enable", Reasons.UnknownTopic);
        }

        if (!metadata.AllowAutoTopicCreation)
        {
            return new($"{missing}, and the client did not ask to create it.", "allow.auto.create.topics", Reasons.UnknownTopic);
        }

        return null;
    }

    private bool HasRecordWithoutKey() => ErrorMentions("key") || (request.Response is ProduceResponse response && response.Responses
        .SelectMany(topic => topic.PartitionResponses)
        .SelectMany(partition => partition.RecordErrors)
        .Any(record => record.BatchIndexErrorMessage?.Contains("key", StringComparison.Ordinal) == true));

    private bool ErrorMentions(string word) => error.Message?.Contains(word, StringComparison.Ordinal) == true;

    private string Detail(string word) => ErrorMentions(word) ? $" {ClientIdentity.Clip(error.Message)}" : "";

    private string DescribeBatch()
    {
        foreach (ProduceRequest.TopicProduceData topic in (request.Request as ProduceRequest)?.TopicData ?? [])
        {
            foreach (ProduceRequest.PartitionProduceData partition in topic.PartitionData)
            {
                if (partition.Index == error.Partition && topic.TopicId == error.TopicId && topic.Name == (error.Topic ?? ""))
                {
                    return $"A batch of {Wording.Count(partition.Records.Size, "byte")}";
                }
            }
        }

        return "A batch";
    }

    /// <summary>Without a reason, the error code decides between a retry and an error.</summary>
    private sealed record Explanation(string Message, string? Setting = null, string? Reason = null);
}
