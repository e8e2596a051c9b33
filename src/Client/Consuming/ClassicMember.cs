using System.Buffers;
using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Consuming;

/// <summary>A member of a classic group. It gives up all partitions before each rebalance, which is valid with cooperative assignors too.</summary>
internal sealed class ClassicMember(KafkaClient client, ConsumerOptions options, Subscription subscription) : Member(client, options)
{
    private const string ProtocolType = "consumer";
    private const short FirstBatchedLeave = 3;

    // The coordinator answers a join at the rebalance timeout at the latest.
    private const int JoinMarginMs = 5_000;

    private readonly LongPollChannel _channel = new(client);
    private bool _isJoined;
    private List<string> _joinedTopics = [];

    // The leader starts a rebalance when the partitions of the group's topics change.
    private (string[] Topics, HashSet<TopicPartition> Partitions)? _led;

    private bool LeadsWithoutPartitions => _led is { Partitions.Count: 0 };

    private protected override async Task<TimeSpan> StepAsync(CancellationToken cancellation)
    {
        bool isRefreshed = await subscription.RefreshAsync(Client, Options, force: false, cancellation);
        if (!_isJoined)
        {
            _isJoined = await JoinAsync(cancellation);
            if (!_isJoined)
            {
                return Client.Options.Backoff.First;
            }

            return LeadsWithoutPartitions ? Client.Options.Backoff.Longest : Options.HeartbeatInterval;
        }

        var request = new HeartbeatRequest
        {
            GroupId = Options.GroupId!,
            GenerationId = Epoch,
            MemberId = Id,
            GroupInstanceId = Options.InstanceId,
        };
        ErrorCode error = (await Client.SendAsync(Coordinator, request, cancellation)).ErrorCode;
        bool mustRejoin = !Succeeded(error);
        if (!mustRejoin && (isRefreshed || LeadsWithoutPartitions))
        {
            mustRejoin = await HaveTopicsChangedAsync(cancellation);
        }

        if (!mustRejoin)
        {
            return Options.HeartbeatInterval;
        }

        bool isLost = error is not (ErrorCode.None or ErrorCode.RebalanceInProgress);
        await AssignAsync(new Assignment([], isLost, IsInterim: true), cancellation);
        _isJoined = false;
        return TimeSpan.Zero;
    }

    private protected override async Task LeaveAsync(CancellationToken cancellation)
    {
        await _channel.DisposeAsync();

        // A static member keeps its partitions until its session ends.
        if (Id != "" && Options.InstanceId is null)
        {
            PeerRequest<LeaveGroupResponse> request = Client.Request(ApiKey.LeaveGroup, version => version >= FirstBatchedLeave
                ? new LeaveGroupRequest { GroupId = Options.GroupId!, Members = [new() { MemberId = Id }] }
                : new LeaveGroupRequest { GroupId = Options.GroupId!, MemberId = Id });
            await Client.SendAsync(Coordinator, request, errorOf: null, cancellation);
        }
    }

    private static byte[] Encode(IWireMessage message)
    {
        const short Version = 3;
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new WireWriter(bytes);
        writer.WriteInt16(Version);
        message.Write(ref writer, Version);
        writer.Flush();
        return bytes.WrittenSpan.ToArray();
    }

    private static byte[] EncodeAssignment(List<TopicPartition> partitions)
    {
        var assignment = new ConsumerProtocolAssignment();
        foreach (IGrouping<string, TopicPartition> topic in partitions.GroupBy(partition => partition.Topic))
        {
            assignment.AssignedPartitions.Add(new() { Topic = topic.Key, Partitions = [.. topic.Select(each => each.Partition)] });
        }

        return Encode(assignment);
    }

    private static T Decode<T>(ReadOnlyMemory<byte> bytes)
        where T : class, IWireMessage<T>, new()
    {
        try
        {
            // Later versions only append fields.
            var reader = new WireReader(bytes);
            return bytes.IsEmpty ? new T() : T.Read(ref reader, Math.Min(reader.ReadInt16(), T.HighestVersion));
        }
        catch (WireFormatException e)
        {
            throw new KafkaException(ErrorCode.InconsistentGroupProtocol, $"another member of the group sent malformed data: {e.Message}");
        }
    }

    /// <summary>False if the member has to join again.</summary>
    private bool Succeeded(ErrorCode error)
    {
        if (error == ErrorCode.UnknownMemberId)
        {
            Id = "";
        }
        else if (error is not (ErrorCode.RebalanceInProgress or ErrorCode.IllegalGeneration or ErrorCode.MemberIdRequired))
        {
            ThrowIfError(error);
        }

        return error == ErrorCode.None;
    }

    private async Task<bool> JoinAsync(CancellationToken cancellation)
    {
        _joinedTopics = subscription.Names;
        byte[] metadata = Encode(new ConsumerProtocolSubscription { Topics = _joinedTopics, RackId = Options.Rack });
        var protocols = Options.Assignors
            .Select(name => new JoinGroupRequest.JoinGroupRequestProtocol { Name = name, Metadata = metadata });
        JoinGroupResponse joined = await SendHeldAsync(
            new JoinGroupRequest
            {
                GroupId = Options.GroupId!,
                SessionTimeoutMs = Options.SessionTimeoutMs,
                RebalanceTimeoutMs = Options.RebalanceTimeoutMs,
                MemberId = Id,
                GroupInstanceId = Options.InstanceId,
                ProtocolType = ProtocolType,
                Protocols = [.. protocols],
            },
            cancellation);
        if (joined.ErrorCode is ErrorCode.None or ErrorCode.MemberIdRequired)
        {
            Id = joined.MemberId;
        }

        if (!Succeeded(joined.ErrorCode))
        {
            return false;
        }

        Epoch = joined.GenerationId;
        _led = null;
        SyncGroupResponse synced = await SendHeldAsync(
            new SyncGroupRequest
            {
                GroupId = Options.GroupId!,
                GenerationId = Epoch,
                MemberId = Id,
                GroupInstanceId = Options.InstanceId,
                ProtocolType = ProtocolType,
                ProtocolName = joined.ProtocolName,
                Assignments = joined.Leader == Id ? await LeadAsync(joined, cancellation) : [],
            },
            cancellation);
        if (!Succeeded(synced.ErrorCode))
        {
            return false;
        }

        IEnumerable<TopicPartition> partitions = Decode<ConsumerProtocolAssignment>(synced.Assignment).AssignedPartitions
            .SelectMany(topic => topic.Partitions.Select(partition => new TopicPartition(topic.Topic, partition)));
        await AssignAsync(new Assignment([.. partitions]), cancellation);
        return true;
    }

    private async Task<List<SyncGroupRequest.SyncGroupRequestAssignment>> LeadAsync(
        JoinGroupResponse joined, CancellationToken cancellation)
    {
        List<Assignee> members = [];
        foreach (JoinGroupResponse.JoinGroupResponseMember member in joined.Members)
        {
            ConsumerProtocolSubscription wanted = Decode<ConsumerProtocolSubscription>(member.Metadata);
            IEnumerable<TopicPartition> owned = wanted.OwnedPartitions
                .SelectMany(topic => topic.Partitions.Select(partition => new TopicPartition(topic.Topic, partition)));
            members.Add(new Assignee(member.MemberId, member.GroupInstanceId, [.. wanted.Topics], [.. owned]));
        }

        string[] topics = [.. members.SelectMany(member => member.Topics).Distinct()];
        List<TopicPartition> partitions = await PartitionsAsync(topics, cancellation);
        _led = (topics, [.. partitions]);
        Assignor.Assign(joined.ProtocolName!, members, partitions);
        return joined.SkipAssignment ? [] : members.ConvertAll(member => new SyncGroupRequest.SyncGroupRequestAssignment
        {
            MemberId = member.Id,
            Assignment = EncodeAssignment(member.Assigned),
        });
    }

    private async Task<bool> HaveTopicsChangedAsync(CancellationToken cancellation)
    {
        if (!subscription.Names.SequenceEqual(_joinedTopics))
        {
            return true;
        }

        return _led is { } led && !led.Partitions.SetEquals(await PartitionsAsync(led.Topics, cancellation));
    }

    private async Task<List<TopicPartition>> PartitionsAsync(string[] names, CancellationToken cancellation)
    {
        List<TopicMetadata> topics = await Client.DescribeTopicsAsync(names, cancellation);
        return topics.SelectMany(topic => topic.TopicPartitions()).Sorted();
    }

    private async Task<TResponse> SendHeldAsync<TResponse>(IRequest<TResponse> request, CancellationToken cancellation)
        where TResponse : class, IWireMessage<TResponse>, IResponse
    {
        TimeSpan limit = TimeSpan.FromMilliseconds(Math.Min((long)Options.RebalanceTimeoutMs + JoinMarginMs, int.MaxValue));
        return (await _channel.SendAsync(Coordinator, Client.Request(request) with { Timeout = limit }, cancellation)).Response;
    }
}
