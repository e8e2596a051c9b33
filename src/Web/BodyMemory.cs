using System.Threading.RateLimiting;

namespace Compat.Web;

/// <summary>The memory that the large request bodies of one site share. Requests wait in the order of their arrival.</summary>
/// <param name="maxBytes">The total. It must be at least the site's largest body.</param>
internal sealed class BodyMemory(int maxBytes)
{
    private const int BytesPerPermit = 1024;

    // The site's connection limit bounds the queue.
    private readonly ConcurrencyLimiter _limiter = new(new ConcurrencyLimiterOptions
    {
        PermitLimit = PermitsFor(maxBytes),
        QueueLimit = int.MaxValue,
    });

    /// <summary>Waits until the bytes are free. Disposing the result returns them.</summary>
    public async Task<IDisposable> ReserveAsync(int bytes, CancellationToken cancellation) =>
        await _limiter.AcquireAsync(PermitsFor(bytes), cancellation);

    private static int PermitsFor(int bytes) => (bytes + BytesPerPermit - 1) / BytesPerPermit;
}
