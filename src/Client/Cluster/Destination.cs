using Compat.Wire;

namespace Compat.Client.Cluster;

/// <summary>The recipient of a request, by its role. The client finds the broker that has the role, and follows the role when it moves.</summary>
public abstract record Destination
{
    private Destination()
    {
    }

    /// <summary>Any broker.</summary>
    public static Destination Any => new AnyBroker();

    /// <summary>The controller. In a KRaft cluster this is a broker that forwards to it.</summary>
    public static Destination Controller => new ActiveController();

    /// <summary>The coordinator of a group of any kind.</summary>
    public static Coordinator Group(string groupId) => new(groupId, 0);

    /// <summary>The coordinator of a transactional id.</summary>
    public static Coordinator Transaction(string transactionalId) => new(transactionalId, 1);

    /// <summary>The coordinator that stores a share group's state for one partition.</summary>
    public static Coordinator Share(string groupId, Uuid topicId, int partition) => new($"{groupId}:{topicId}:{partition}", 2);

    /// <summary>The response's error that shows that the role has moved or is not ready; NONE if there is none.</summary>
    internal ErrorCode RoutingErrorOf(IResponse response)
    {
        ErrorCode[] errors = this switch
        {
            ActiveController => [ErrorCode.NotController],
            Coordinator => [ErrorCode.NotCoordinator, ErrorCode.CoordinatorNotAvailable, ErrorCode.CoordinatorLoadInProgress, ErrorCode.ConcurrentTransactions],
            Leader => [ErrorCode.NotLeaderOrFollower, ErrorCode.LeaderNotAvailable, ErrorCode.UnknownTopicOrPartition, ErrorCode.KafkaStorageError],
            _ => [ErrorCode.CoordinatorNotAvailable, ErrorCode.CoordinatorLoadInProgress],
        };
        return Array.Find(errors, response.HasError);
    }

    /// <summary>One broker.</summary>
    public sealed record Broker(int Id) : Destination
    {
        /// <inheritdoc/>
        public override string ToString() => $"broker {Id}";
    }

    /// <summary>The leader of a partition.</summary>
    public sealed record Leader(TopicPartition Partition) : Destination
    {
        /// <inheritdoc/>
        public override string ToString() => $"the leader of {Partition}";
    }

    /// <summary>A coordinator, by the key and key type of FindCoordinator.</summary>
    public sealed record Coordinator(string Key, sbyte KeyType) : Destination
    {
        /// <inheritdoc/>
        public override string ToString() => $"the coordinator of {Key}";
    }

    internal sealed record AnyBroker : Destination
    {
        public override string ToString() => "the cluster";
    }

    internal sealed record ActiveController : Destination
    {
        public override string ToString() => "the controller";
    }
}
