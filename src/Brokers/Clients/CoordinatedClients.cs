using Compat.Brokers.Fetching;
using Compat.Brokers.Requests;
using Compat.Brokers.Transport;
using Compat.Coordination.Connections;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Clients;

/// <summary>Answers the coordinators' questions about one broker's connections.</summary>
internal sealed class CoordinatedClients(ConnectedClients clients, ClientSources sources)
{
    /// <summary>The open and the recently closed connections of clients.</summary>
    public List<ConnectionUse> ReadUses()
    {
        List<ConnectionUse> uses = [];
        foreach (Connection connection in clients.Connections.Where(each => !RequestRecorder.IsInternal(each.Info)))
        {
            var waiting = connection.FindOldest(out _) as RequestContext;
            if (waiting is not null || connection.Info.Activity is not null)
            {
                uses.Add(WithWaiting(ConnectionActivity.Of(connection.Info, connection.LastActiveAt).DescribeUse(), waiting));
            }
        }

        uses.AddRange(clients.Recorder.ListClosed().Select(closed => closed.DescribeUse()));
        return uses;
    }

    /// <summary>Notes an expired transaction as a failure of its producer. Returns the producer's name, or null if it is not connected.</summary>
    public string? ReportTimeout(string transactionalId, int timeoutMs)
    {
        ConnectionActivity? producer = clients.Connections
            .Select(connection => connection.Info.Activity as ConnectionActivity)
            .Where(activity => activity?.TransactionalId == transactionalId)
            .MaxBy(activity => activity!.OpenedAt);
        if (producer is null)
        {
            return null;
        }

        long now = new Moment(sources.Time).Time;
        ClientIdentity client = producer.Identify();
        clients.Recorder.Failures.Add(new RequestReport(client)
        {
            Broker = sources.NodeId,
            Api = RequestReport.Transaction,
            Version = -1,
            FirstAt = now,
            LastAt = now,
            IsFailed = true,
            Reason = Reasons.Error,
            Setting = "transaction.timeout.ms",
            Message = $"The transaction exceeded transaction.timeout.ms={timeoutMs} while its producer was connected, as at a breakpoint. "
                + "The next write or commit fails, and the library may say that a newer instance has fenced it.",
        });
        return client.Name;
    }

    /// <summary>A connection's first fetch may wait for seconds, and is counted only with its response.</summary>
    private ConnectionUse WithWaiting(ConnectionUse use, RequestContext? request)
    {
        if (request?.Request is ShareFetchRequest { GroupId: { } groupId, MemberId: { } memberId })
        {
            return use with { Member = (groupId, memberId) };
        }

        foreach (FetchTarget target in (request?.Work as WaitingFetch)?.Describe().Targets ?? [])
        {
            if ((target.Key.Topic.Length > 0 ? target.Key.Topic : sources.TopicOf(target.Key.TopicId)) is { } topic)
            {
                use.Fetched.Add(new TopicPartition(topic, target.Key.Partition));
            }
        }

        return use;
    }
}
