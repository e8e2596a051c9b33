using Compat.Brokers.Peers;
using Compat.Client.Admin;
using Compat.Client.Peers;
using Compat.Wire.Messages;

namespace Compat.Brokers.Views;

/// <summary>
/// Reads the offsets of share groups from foreign brokers. Apache Kafka takes seconds for that, so these requests have their own
/// connections and a longer timeout.
/// </summary>
internal sealed class ForeignShareOffsets(PeerDirectory peers, TimeProvider time) : IAsyncDisposable
{
    private readonly BrokerChannels _current = peers.OpenChannels();
    private readonly BrokerChannels _recent = peers.OpenChannels();
    private readonly Lock _lock = new();

    // Each has at most one entry for a broker.
    private readonly Dictionary<int, Task> _refreshes = [];
    private readonly Dictionary<int, Reading> _readings = [];

    private static TimeSpan RequestTimeout => TimeSpan.FromSeconds(10);

    private static TimeSpan MaxAge => TimeSpan.FromSeconds(15);

    /// <summary>Waits for the current offsets.</summary>
    public ValueTask<PeerResult<DescribeShareGroupOffsetsResponse>> ReadCurrentAsync(int brokerId, DescribeShareGroupOffsetsRequest request) =>
        _current.SendAsync(brokerId, PeerRequest.Of(request, RequestTimeout));

    /// <summary>The latest offsets that are known at the deadline. A late response serves the next call.</summary>
    /// <param name="brokerId">The coordinator.</param>
    /// <param name="request">The request for all of its share groups.</param>
    /// <param name="deadline">Ends the wait, but not the request.</param>
    public async Task<List<GroupView>> ReadRecentAsync(int brokerId, DescribeShareGroupOffsetsRequest request, CancellationToken deadline)
    {
        Task? refresh;
        lock (_lock)
        {
            if (!_refreshes.TryGetValue(brokerId, out refresh) || refresh.IsCompleted)
            {
                refresh = RefreshAsync(brokerId, request);
                _refreshes[brokerId] = refresh;
            }
        }

        await refresh.WaitAsync(deadline).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            return _readings.TryGetValue(brokerId, out Reading? last) && time.GetElapsedTime(last.ReceivedAt) < MaxAge ? last.Groups : [];
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _current.DisposeAsync();
        await _recent.DisposeAsync();
    }

    private async Task RefreshAsync(int brokerId, DescribeShareGroupOffsetsRequest request)
    {
        using PeerResult<DescribeShareGroupOffsetsResponse> answer = await _recent.SendAsync(brokerId, PeerRequest.Of(request, RequestTimeout));
        List<GroupView> groups = answer.IsAnswered ? answer.Response.Groups.ConvertAll(GroupResponses.ToView) : [];
        lock (_lock)
        {
            _readings[brokerId] = new Reading(groups, time.GetTimestamp());
        }
    }

    private sealed record Reading(List<GroupView> Groups, long ReceivedAt);
}
