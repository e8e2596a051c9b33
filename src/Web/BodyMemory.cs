using System.Threading.RateLimiting;

namespace Compat.Web;

/// <summary>The memory that the large request bodies of one site share. Requests wait in the order of their arrival.</summary>
/// <param name="maxBytes">The total. It must be at least the site's largest body.</param>
internal sealed class BodyMemory(int maxBytes)
{
    private const int BytesPerPermit = 1024;
    private const int MaxUncollectedBytes = 128 << 20;

    // The site's connection limit bounds the queue.
    private readonly ConcurrencyLimiter _limiter = new(new ConcurrencyLimiterOptions
    {
        PermitLimit = PermitsFor(maxBytes),
        QueueLimit = int.MaxValue,
    });

    private long _uncollectedBytes;

    /// <summary>Waits until the bytes are free. Disposing the result returns them.</summary>
    public async Task<IDisposable> ReserveAsync(int bytes, CancellationToken cancellation) =>
        await _limiter.AcquireAsync(PermitsFor(bytes), cancellation);

    /// <summary>Enlarges a buffer. The runtime would let the buffers of finished uploads pile up to several times the limit.</summary>
    public void Grow(MemoryStream buffer, int capacity)
    {
        if (capacity > RequestBody.SmallBytes && Interlocked.Add(ref _uncollectedBytes, capacity) > MaxUncollectedBytes)
        {
            Interlocked.Exchange(ref _uncollectedBytes, capacity);

            // The program has no background collection, so the runtime's own collection of these buffers would pause it as long.
            GC.Collect();
        }

        buffer.Capacity = capacity;
    }

    private static int PermitsFor(int bytes) => (bytes + BytesPerPermit - 1) / BytesPerPermit;
}
