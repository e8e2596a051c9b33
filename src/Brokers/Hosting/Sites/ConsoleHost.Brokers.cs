using Compat.Brokers.Peers;
using Compat.Brokers.Views;
using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Hosting;

/// <summary>This part runs console requests on other brokers, and reads from foreign brokers, which have no console.</summary>
public sealed partial class ConsoleHost
{
    private const int MaxIdlePeers = 16;

    /// <summary>Short, because a polling page waits for it if a broker hangs.</summary>
    private static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Sends a request to a broker's console. If the broker does not respond, the response has a problem.</summary>
    public async Task<ForwardHttpResponse> AskAsync(
        int brokerId, ForwardHttpRequest request, TimeSpan timeout, CancellationToken cancellation)
    {
        if (brokerId == NodeId)
        {
            return await (OpenServer() ?? throw new OperationCanceledException()).AnswerForwardedAsync(request, cancellation);
        }

        if (!IsUp(brokerId))
        {
            return new ForwardHttpResponse { Problem = brokerId < 0 ? "No broker leads the partition." : $"Broker {brokerId} is down." };
        }

        request.Service = HttpServices.Console;
        using PeerResult<ForwardHttpResponse> answer =
            await UsePeersAsync(peers => peers.ForwardAsync(brokerId, request, timeout, cancellation));
        if (answer.Failure == PeerFailure.UnsupportedVersion)
        {
            return new ForwardHttpResponse { Problem = $"Broker {brokerId} has no console: {answer.Reason}." };
        }

        if (!answer.IsAnswered || answer.Response.ErrorCode != ErrorCode.None)
        {
            string reason = answer.Reason ?? answer.Response.ErrorCode.KafkaName();
            return new ForwardHttpResponse { Problem = $"Broker {brokerId} did not answer: {reason}." };
        }

        // The frame is reused.
        answer.Response.Body = answer.Response.Body.ToArray();
        return answer.Response;
    }

    /// <summary>Says why a broker does not answer a Kafka request; null if it does, or if it is fenced.</summary>
    public async Task<UnansweredBroker?> PingAsync(int brokerId, CancellationToken cancellation)
    {
        if (brokerId == NodeId || !IsUp(brokerId))
        {
            return null;
        }

        PeerRequest<MetadataResponse> request = PeerRequest.Of(new MetadataRequest { Topics = [] }, PollTimeout);
        using PeerResult<MetadataResponse> answer =
            await UsePeersAsync(async peers => await peers.Channels.SendAsync(brokerId, request, cancellation));
        if (!answer.IsAnswered)
        {
            return new UnansweredBroker(brokerId, answer.Reason ?? "it does not answer");
        }

        // The port of a stopped broker is free for other processes.
        return answer.Response.ClusterId == ClusterId ? null : new UnansweredBroker(brokerId, "another cluster uses its address");
    }

    /// <summary>The partitions that a broker leads; null unless it is known to be foreign.</summary>
    public async Task<ForeignLeader?> FindForeignLeaderAsync(int brokerId) => (await ProbeLeaderAsync(brokerId)).Foreign;

    /// <summary>The same, or the problem of a running broker that is silent. <see cref="AskAsync"/> would wait for that one again.</summary>
    public async Task<(ForeignLeader? Foreign, string? Problem)> ProbeLeaderAsync(int brokerId)
    {
        PeerSupport peer = await _parts.Peers.FindSupportAsync(brokerId, PollTimeout);
        if (peer.Kind == PeerKind.Unknown && IsUp(brokerId))
        {
            return (null, $"Broker {brokerId} did not answer: {peer.Reason}.");
        }

        if (peer.Kind != PeerKind.Foreign)
        {
            return (null, null);
        }

        lock (_lock)
        {
            // None of these requests waits on the leader, so they can share a connection.
            Current.ForeignPeers ??= new PeerClient(_parts.Peers);
            return (new ForeignLeader(Current.ForeignPeers.Channels, brokerId, PollTimeout) { GivesUpAfterSilence = true }, null);
        }
    }

    /// <summary>Answers a request that another broker forwards.</summary>
    internal async Task<ForwardHttpResponse> AnswerPeerAsync(ForwardHttpRequest request, CancellationToken cancellation)
    {
        if (!IsOn)
        {
            return new ForwardHttpResponse { Problem = $"Broker {NodeId} has console.access=off." };
        }

        if (!Enter())
        {
            return new ForwardHttpResponse { Problem = $"Broker {NodeId} is not serving." };
        }

        try
        {
            return await AskAsync(NodeId, request, Timeout.InfiniteTimeSpan, cancellation);
        }
        catch (OperationCanceledException)
        {
            return new ForwardHttpResponse { Problem = $"Broker {NodeId} is stopping." };
        }
        finally
        {
            Leave();
        }
    }

    private bool IsUp(int brokerId) =>
        brokerId == NodeId || (Image.Cluster.TryGetBroker(brokerId, out BrokerRegistration? broker) && !broker.Fenced);

    /// <summary>Lends connections to one request. Responses are in order, so a poll must not share one with a search.</summary>
    private async Task<T> UsePeersAsync<T>(Func<PeerClient, Task<T>> use)
    {
        Session session;
        PeerClient? peers;
        lock (_lock)
        {
            session = Current;
            session.IdlePeers.TryPop(out peers);
        }

        peers ??= new PeerClient(_parts.Peers);
        try
        {
            T result = await use(peers);
            lock (_lock)
            {
                if (session == _session && session.IdlePeers.Count < MaxIdlePeers)
                {
                    session.IdlePeers.Push(peers);
                    peers = null;
                }
            }

            return result;
        }
        finally
        {
            // Closing the connection also cancels the request on the other broker.
            await (peers?.DisposeAsync() ?? default);
        }
    }
}
