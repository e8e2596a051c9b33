using Compat.Client.Peers;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Controller;

/// <summary>
/// Allocates producer ids from the blocks that the controller gives to this broker. It requests the next block before the current one is exhausted, so producers rarely
/// wait for the metadata log.
/// </summary>
/// <param name="allocate">Requests a block from the controller; null if none is available now.</param>
public sealed class ProducerIdManager(Func<CancellationToken, ValueTask<ProducerIdBlock?>> allocate)
{
    /// <summary>The number of ids left in a block when the next one is requested.</summary>
    private const int PrefetchAt = ProducerIdBlock.Size / 10;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private long _next;
    private int _left;
    private ProducerIdBlock? _prefetched;
    private Task<ProducerIdBlock?>? _pending;

    /// <summary>A manager whose blocks are those of a registered broker.</summary>
    /// <param name="controller">Allocates blocks.</param>
    /// <param name="brokerId">The broker.</param>
    /// <param name="brokerEpoch">The epoch of its registration.</param>
    public static ProducerIdManager Of(IControllerChannel controller, int brokerId, Func<long> brokerEpoch) => new(async cancellation =>
    {
        var request = new AllocateProducerIdsRequest { BrokerId = brokerId, BrokerEpoch = brokerEpoch() };
        using PeerResult<AllocateProducerIdsResponse> answer = await controller.SendAsync(PeerRequest.Of(request, Timeout), cancellation)
            .ConfigureAwait(false);
        return answer.IsAnswered && answer.Response.ErrorCode == ErrorCode.None
            ? new ProducerIdBlock(answer.Response.ProducerIdStart, answer.Response.ProducerIdLen)
            : null;
    });

    /// <summary>A unique producer id, or null if none is available at present: the client should retry.</summary>
    public async ValueTask<long?> GenerateAsync(CancellationToken cancellation = default)
    {
        while (true)
        {
            Task<ProducerIdBlock?> pending;
            lock (_gate)
            {
                if (TryTake(out long id))
                {
                    return id;
                }
                pending = Request();
            }
            if (await pending.WaitAsync(cancellation).ConfigureAwait(false) is null)
            {
                return null;
            }
        }
    }

    /// <summary>A unique producer id, if one is available. Otherwise the next block is requested.</summary>
    public bool TryGenerate(out long id)
    {
        lock (_gate)
        {
            if (TryTake(out id))
            {
                return true;
            }
            Request();
            return false;
        }
    }

    /// <summary>Waits until an id is available or the request for a block has failed.</summary>
    public async ValueTask PrepareAsync(CancellationToken cancellation = default)
    {
        Task<ProducerIdBlock?> pending;
        lock (_gate)
        {
            if (_left > 0 || _prefetched is not null)
            {
                return;
            }
            pending = Request();
        }
        await pending.WaitAsync(cancellation).ConfigureAwait(false);
    }

    private bool TryTake(out long id)
    {
        if (_left == 0 && _prefetched is { } block)
        {
            (_next, _left, _prefetched) = (block.First, block.Count, null);
        }
        if (_left == 0)
        {
            id = -1;
            return false;
        }
        id = _next++;
        _left--;
        if (_left <= PrefetchAt && _prefetched is null)
        {
            Request();
        }
        return true;
    }

    private Task<ProducerIdBlock?> Request() => _pending ??= RequestAsync();

    private async Task<ProducerIdBlock?> RequestAsync()
    {
        // The caller holds the lock, and must store the task before the rest of this method runs.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        ProducerIdBlock? block = null;
        try
        {
            block = await allocate(CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            lock (_gate)
            {
                _prefetched = block;
                _pending = null;
            }
        }
        return block;
    }
}
