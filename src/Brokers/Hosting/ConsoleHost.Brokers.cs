using Compat.Brokers.Handlers;
using Compat.Brokers.Http;
using Compat.Brokers.Requests;
using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Wire.Messages.DescribeClusterRequest;
using static Compat.Wire.Messages.DescribeClusterResponse;

namespace Compat.Brokers.Hosting;

/// <summary>This part runs console requests on other brokers. They travel like those of the schema registry, in a tagged field of DescribeCluster.</summary>
public sealed partial class ConsoleHost
{
    private const int MaxIdleChannels = 16;

    /// <summary>Sends a request to a broker's console. If the broker does not respond, the response has a problem.</summary>
    public async Task<RegistryResponse> AskAsync(int brokerId, RegistryRequest request, TimeSpan timeout, CancellationToken cancellation)
    {
        if (brokerId == NodeId)
        {
            return await (OpenServer() ?? throw new OperationCanceledException()).AnswerForwardedAsync(request, cancellation);
        }

        // A connection's responses are in order, so a poll must not share one with a search.
        Session session;
        BrokerChannels? channels = null;
        lock (_lock)
        {
            session = Current;
            if (session.IdleChannels is [.., var last])
            {
                channels = last;
                session.IdleChannels.RemoveAt(session.IdleChannels.Count - 1);
            }
        }

        channels ??= OpenChannels();
        try
        {
            RegistryResponse response = await SendAsync(channels, brokerId, request, timeout, cancellation);
            lock (_lock)
            {
                if (session == _session && session.IdleChannels.Count < MaxIdleChannels)
                {
                    session.IdleChannels.Add(channels);
                    channels = null;
                }
            }

            return response;
        }
        finally
        {
            // Closing the connection also cancels the request on the other broker.
            await (channels?.DisposeAsync() ?? default);
        }
    }

    /// <summary>Answers another broker. Its request names the user, so it needs ClusterAction and the inter-broker listener.</summary>
    internal async Task<RegistryResponse> AnswerBrokerAsync(RegistryRequest request, RequestContext context)
    {
        if (!IsOn || context.Connection.ListenerName != Options.Config.Listeners.InterBrokerListenerName || !Enter())
        {
            return new RegistryResponse { Problem = IsOn ? $"Broker {NodeId} is not serving." : $"Broker {NodeId} has console.access=off." };
        }

        try
        {
            return await (request.Method == KafkaMethod ? RunKafkaRequestAsync(request, context)
                : OpenServer() is IConsoleServer server ? server.AnswerForwardedAsync(request, context.ConnectionClosed)
                : Task.FromResult(new RegistryResponse { Problem = $"Broker {NodeId} is stopping." }));
        }
        catch (OperationCanceledException)
        {
            return new RegistryResponse { Problem = $"Broker {NodeId} is stopping." };
        }
        finally
        {
            Leave();
        }
    }

    private BrokerChannels OpenChannels() => new(_node.Peers, _parts.Metadata.AddressOfBroker);

    private bool IsUp(int brokerId) => brokerId == NodeId || (Image.Cluster.TryGetBroker(brokerId, out BrokerRegistration? broker) && !broker.Fenced);

    private async Task<RegistryResponse> SendAsync(BrokerChannels channels, int brokerId, RegistryRequest request, TimeSpan timeout, CancellationToken cancellation)
    {
        if (!IsUp(brokerId))
        {
            return new RegistryResponse { Problem = brokerId < 0 ? "No broker leads the partition." : $"Broker {brokerId} is down." };
        }

        request.Method = DescribeClusterHandler.ConsolePrefix + request.Method;
        using PeerResult<DescribeClusterResponse> answer = await channels.SendAsync(brokerId, PeerRequest.Of(new DescribeClusterRequest { RegistryRequests = [request] }, timeout), cancellation);
        if (answer.IsAnswered && answer.Response.RegistryResponses is [var response])
        {
            // The frame is reused.
            response.Body = response.Body.ToArray();
            return response;
        }

        string reason = !answer.IsAnswered ? answer.Reason! : answer.Response.ErrorCode == ErrorCode.None ? "it has no console" : answer.Response.ErrorCode.KafkaName();
        return new RegistryResponse { Problem = $"Broker {brokerId} did not answer: {reason}." };
    }
}
