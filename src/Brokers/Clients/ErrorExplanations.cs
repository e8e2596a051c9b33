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

    /// <summary>Explains a connection that the broker has closed, by the reason that it logged.</summary>
    public static void ExplainClose(RequestReport report, string reason)
    {
        bool isLoginFailure = reason.StartsWith("its login failed", StringComparison.Ordinal);
        foreach (string setting in (string[])[
            "security.protocol", "socket.request.max.bytes", "sasl.server.max.receive.size", "ssl.principal.mapping.rules", "max.connections.per.ip", "connection_creation_rate"])
        {
            report.Setting ??= Has(setting) ? setting : null;
        }

        report.IsFailed = true;
        report.Reason = isLoginFailure ? Reasons.Login
            : Has("TLS") || Has("certificate") ? Reasons.Tls
            : Has("logged in") || Has("log in") ? Reasons.Login
            : report.Setting == "socket.request.max.bytes" ? Reasons.TooLarge
            : Reasons.Closed;
        report.Error = isLoginFailure ? ErrorCode.SaslAuthenticationFailed.KafkaName() : null;
        report.Setting ??= isLoginFailure ? Has("mechanism") ? "sasl.mechanism" : "sasl.jaas.config" : report.Reason == Reasons.Tls ? "ssl.truststore.location" : null;
        report.Message = $"The broker closed the client's connection: {ClientIdentity.Clip(reason).TrimEnd('.')}.";

        bool Has(string text) => reason.Contains(text, StringComparison.Ordinal);
    }

    public void Explain()
    {
        report.IsFailed = true;
        report.Reason = error.Code.IsRetriable() ? Reasons.Retry : Reasons.Error;
        if (!ExplainStep() && !ExplainRecords() && !ExplainGroup() && !ExplainOthers())
        {
            (report.Message, report.Detail) = (error.Code.Message(), ClientIdentity.Clip(error.Message));
        }

        if (request.UnsentResponse is not null)
        {
            report.Message += " With acks=0 the broker can only close the connection.";
        }
    }

    private bool Say(string message, string? setting = null, string? reason = null)
    {
        (report.Message, report.Setting, report.Reason) = (message, setting, reason ?? report.Reason);
        return true;
    }

    /// <summary>Errors that every healthy client gets.</summary>
    private bool ExplainStep()
    {
        report.IsFailed = !(error.Code switch
        {
            ErrorCode.MemberIdRequired => Say("A normal step: the coordinator gave the new member its id, and the member joins again."),
            ErrorCode.RebalanceInProgress when request.ApiKey == ApiKey.Heartbeat => Say("A normal step: the group rebalances, and the member joins again."),
            ErrorCode.UnsupportedVersion when request.ApiKey == ApiKey.ApiVersions => Say("A normal step: the client asks again in an older version."),
            ErrorCode.FetchSessionIdNotFound => Say("A normal step: the fetch session has ended, and the client starts another."),
            _ => false,
        });
        report.Reason = report.IsFailed ? report.Reason : Reasons.Retry;
        return !report.IsFailed;
    }

    private bool ExplainRecords() => error.Code switch
    {
        ErrorCode.UnknownTopicOrPartition => ExplainUnknownTopic(),
        ErrorCode.UnknownTopicId => Say("The client uses the id of a topic that was deleted. It must refresh its metadata.", "metadata.max.age.ms", Reasons.Retry),
        ErrorCode.MessageTooLarge when Replica is { } replica => Say(
            $"{DescribeBatch()} is larger than max.message.bytes={replica.Log.Config.MaxMessageBytes} of {Topic}.{Detail("decompress")}", "max.message.bytes", Reasons.TooLarge),
        ErrorCode.RecordListTooLarge => Say($"{DescribeBatch()} is larger than a segment of {Topic}.", "segment.bytes", Reasons.TooLarge),
        ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend when Replica is { } replica => Say(
            $"Partition {error.Partition} of {Topic} has {Wording.Count(replica.InSyncReplicas.Length, "replica")} in sync, and acks=all needs min.insync.replicas={replica.Log.Config.MinInsyncReplicas}.",
            "min.insync.replicas",
            Reasons.Replicas),
        ErrorCode.RequestTimedOut when request.Request is ProduceRequest produce => Say(
            $"The replicas in sync did not copy the records within {Wording.Duration(produce.TimeoutMs)}. The records are in the leader's log.", "request.timeout.ms", Reasons.Replicas),
        ErrorCode.OffsetOutOfRange when Replica is { } replica => Say(
            $"The consumer asked for an offset outside of partition {error.Partition} of {Topic}, which starts at {replica.Log.LogStartOffset} and ends at {replica.HighWatermark}.", "auto.offset.reset"),
        ErrorCode.NotLeaderOrFollower => Say("This broker does not lead the partition. The client refreshes its metadata and retries."),
        ErrorCode.LeaderNotAvailable => Say("The partition has no leader. Its topic is new, or its replicas in sync are down."),
        ErrorCode.InvalidTimestamp => Say(
            ClientIdentity.Clip(error.Message) ?? error.Code.Message(), error.Message?.Contains("before", StringComparison.Ordinal) == true ? "message.timestamp.before.max.ms" : "message.timestamp.after.max.ms"),
        ErrorCode.InvalidRecord when Replica is { Log.Config.CleanupCompact: true } => Say(
            $"The broker rejected a record. {Topic} is compacted, so each record needs a key.", "cleanup.policy"),
        ErrorCode.OutOfOrderSequenceNumber => Say("An earlier batch of this idempotent producer is missing, so the broker rejects the later ones.", "enable.idempotence"),
        _ => false,
    };

    private bool ExplainGroup() => error.Code switch
    {
        ErrorCode.UnknownMemberId => Say(
            "The group has removed this member, because its heartbeats stopped or it did not poll within max.poll.interval.ms.", "session.timeout.ms"),
        ErrorCode.IllegalGeneration or ErrorCode.FencedMemberEpoch or ErrorCode.StaleMemberEpoch => Say(
            "The group has rebalanced since this member got its partitions. The member may process records for too long between polls.", "max.poll.interval.ms"),
        ErrorCode.RebalanceInProgress => Say("The group rebalances. The member must join again first.", null, Reasons.Retry),
        ErrorCode.FencedInstanceId or ErrorCode.UnreleasedInstanceId => Say("Another member of the group has the same instance id.", "group.instance.id"),
        ErrorCode.InconsistentGroupProtocol => Say("The member has no protocol or assignor in common with the group's other members.", "partition.assignment.strategy"),
        ErrorCode.InvalidSessionTimeout => Say(
            "The member's session timeout is outside of the broker's group.min.session.timeout.ms and group.max.session.timeout.ms.", "session.timeout.ms"),
        ErrorCode.GroupMaxSizeReached => Say("The group has as many members as it may have.", request.ApiKey switch
        {
            ApiKey.ConsumerGroupHeartbeat => "group.consumer.max.size",
            ApiKey.ShareGroupHeartbeat => "group.share.max.size",
            ApiKey.StreamsGroupHeartbeat => "group.streams.max.size",
            _ => "group.max.size",
        }),
        ErrorCode.OffsetMetadataTooLarge => Say("The metadata of the committed offset is too long.", "offset.metadata.max.bytes", Reasons.TooLarge),
        ErrorCode.InvalidRecordState => Say("The member no longer holds the record that it acknowledges. Its lock has probably expired.", "share.record.lock.duration.ms"),
        ErrorCode.NotCoordinator => Say("This broker is not the coordinator. The client looks it up again."),
        ErrorCode.CoordinatorNotAvailable => Say("The coordinator's partition has no leader, or too few replicas in sync. The client retries."),
        _ => false,
    };

    private bool ExplainOthers() => error.Code switch
    {
        ErrorCode.TopicAuthorizationFailed => Deny($"topic {report.Topic}"),
        ErrorCode.GroupAuthorizationFailed => Deny($"group {report.Group}"),
        ErrorCode.TransactionalIdAuthorizationFailed when request.Denials > 0 => Deny("its transactional id"),
        ErrorCode.ClusterAuthorizationFailed => Deny("the cluster"),
        ErrorCode.ProducerFenced or ErrorCode.InvalidProducerEpoch => Say(
            "Another producer has started with the same transactional id, or the transaction exceeded transaction.timeout.ms.", "transactional.id"),
        ErrorCode.InvalidTransactionTimeout => Say("The producer's transaction.timeout.ms is above the broker's limit.", "transaction.max.timeout.ms"),
        ErrorCode.ConcurrentTransactions => Say("The producer's previous transaction is still being completed. The client retries.", null, Reasons.Retry),
        ErrorCode.ThrottlingQuotaExceeded => Say("The client creates or deletes partitions faster than its quota allows.", "controller_mutation_rate", Reasons.Quota),
        ErrorCode.IllegalSaslState when request.Connection.Protocol is SecurityProtocol.Plaintext or SecurityProtocol.Ssl => Say(
            $"The client tries a SASL login at a listener without one. It needs security.protocol={SecurityProtocols.NameOf(request.Connection.Protocol)}.", "security.protocol", Reasons.Login),
        ErrorCode.TopicDeletionDisabled => Say("This cluster does not delete topics.", "delete.topic.enable"),
        _ => false,
    };

    private bool Deny(string resource) => Say(
        $"{report.Client.User} lacks the right {(request.Denials > 0 ? $"{request.DeniedOperation} on" : "for")} {resource.TrimEnd()}. An ACL must allow it.", "authorizer.class.name", Reasons.Denied);

    private bool ExplainUnknownTopic()
    {
        if (report.Topic is not null && sources.Partitions.Image.Topics.TryGet(report.Topic, out TopicImage? topic))
        {
            return error.Partition >= topic.Partitions.Length
                && Say($"Topic {Topic} has {Wording.Count(topic.Partitions.Length, "partition")}, so there is no partition {error.Partition}.", "num.partitions", Reasons.UnknownTopic);
        }

        return request.Request is not MetadataRequest metadata ? Say($"Topic {Topic} does not exist.", null, Reasons.UnknownTopic)
            : !sources.Config.Topics.AutoCreateEnable ? Say($"Topic {Topic} does not exist, and the broker does not create topics on demand.", "auto.create.topics.enable", Reasons.UnknownTopic)
            : !metadata.AllowAutoTopicCreation && Say($"Topic {Topic} does not exist, and the client did not ask to create it.", "allow.auto.create.topics", Reasons.UnknownTopic);
    }

    private string Detail(string word) => error.Message?.Contains(word, StringComparison.Ordinal) == true ? $" {ClientIdentity.Clip(error.Message)}" : "";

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
}
