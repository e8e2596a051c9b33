using System.Collections.Concurrent;
using Compat.Client.Peers;
using Compat.Platform.Background;
using Compat.Replication.Quorum.Core;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;
using FetchSnapshotRequest = Compat.Replication.Quorum.Core.FetchSnapshotRequest;

namespace Compat.Replication.Quorum;

/// <summary>
/// Sends the core's requests. Each node has two connections, so that long-poll fetches do not delay votes. The probe of a future voter uses a temporary connection.
/// </summary>
internal sealed partial class QuorumSender(
    MetadataQuorumOptions options, IPeers? peers, Action<int, long, QuorumReply> onAnswer, Action<int, long, RequestFailure> onFailure, TimeProvider time, ILogger logger)
    : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(QuorumNode Node, bool IsFetch), IPeerConnection> _connections = [];
    private readonly QuorumWire _wire = new(options.ClusterId);
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentDictionary<QuorumNode, bool> _foreignNodes = new();

    /// <summary>Sends a request without waiting. The response is reported on another thread.</summary>
    public void Send(SendRequest send) => ThreadPool.UnsafeQueueUserWorkItem(
        static work => work.Sender.Start(work.Send), (Sender: this, Send: send), preferLocal: true);

    public async ValueTask DisposeAsync()
    {
        IPeerConnection[] connections;
        lock (_gate)
        {
            _stopping.Cancel();
            connections = [.. _connections.Values];
        }
        foreach (IPeerConnection connection in connections)
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }
    }

    // The core ignores a repeated request's response once it no longer awaits that correlation id.
    private void Start(SendRequest send) => time.StartWork("quorum request", OnFailure.Retry, () => SendAsync(send), _stopping.Token);

    private async Task SendAsync(SendRequest send)
    {
        if (Connection(send) is not { } connection)
        {
            return;
        }
        await using IPeerConnection? once = send.Request is ProbeVoterRequest ? connection : null;
        int extraMs = send.Request is FetchLogRequest fetch ? fetch.MaxWaitMs : 0;
        TimeSpan timeout = TimeSpan.FromMilliseconds((long)options.RequestTimeoutMs + extraMs);
        (QuorumReply? answer, RequestFailure failure, IDisposable? frame) = await _wire.AskAsync(connection, send.Request, timeout).ConfigureAwait(false);
        using (frame)
        {
            if (frame is PeerResult<FetchResponse> { Response.ErrorCode: ErrorCode.InconsistentClusterId }
                or PeerResult<VoteResponse> { Response.ErrorCode: ErrorCode.InconsistentClusterId } && _foreignNodes.TryAdd(send.To, true))
            {
                LogOfAnotherCluster(send.To.Host, send.To.Port, options.ClusterId);
            }
            if (answer is not null)
            {
                onAnswer(send.To.Id, send.CorrelationId, answer);
            }
            else
            {
                onFailure(send.To.Id, send.CorrelationId, failure);
            }
        }
    }

    private IPeerConnection? Connection(SendRequest send)
    {
        bool isFetch = send.Request is FetchLogRequest or FetchSnapshotRequest;
        lock (_gate)
        {
            if (_stopping.IsCancellationRequested || peers is null)
            {
                return null;
            }
            var endpoint = new BrokerEndpoint(options.ControllerListener, send.To.Host, send.To.Port, options.ControllerProtocol);
            if (send.Request is ProbeVoterRequest)
            {
                return peers.Open(endpoint);
            }
            if (!_connections.TryGetValue((send.To, isFetch), out IPeerConnection? connection))
            {
                connection = _connections[(send.To, isFetch)] = peers.Open(endpoint);
            }
            return connection;
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "The controller at {Host}:{Port} belongs to another cluster; cluster.id of this node is {ClusterId}")]
    private partial void LogOfAnotherCluster(string host, int port, string? clusterId);
}
