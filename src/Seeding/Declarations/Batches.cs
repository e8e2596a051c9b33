using Compat.Replication.Metadata;
using Compat.Seeding.Sources;
using Compat.Wire;

namespace Compat.Seeding.Declarations;

/// <summary>Sends entries to the controller in as few requests as its limits allow. Each request costs one flush of the metadata log.</summary>
internal static class Batches
{
    /// <summary>The most weight of one request, unless a single entry has more.</summary>
    private const int MaxWeight = 5_000;

    /// <summary>Sends the entries, and waits until every broker of this process has applied them.</summary>
    /// <param name="target">The brokers.</param>
    /// <param name="entries">What to send.</param>
    /// <param name="weigh">About how many metadata records an entry becomes.</param>
    /// <param name="build">Builds a request.</param>
    /// <param name="isNotController">Reads a response. It throws if an entry is refused, and returns true if the request must be repeated.</param>
    /// <param name="isApplied">Whether an image has an entry; null not to wait.</param>
    /// <param name="cancellation">Ends the start.</param>
    public static async Task SendAsync<TEntry, TResponse>(
        SeedTarget target,
        List<TEntry> entries,
        Func<TEntry, int> weigh,
        Func<List<TEntry>, IRequest<TResponse>> build,
        Func<List<TEntry>, TResponse, bool> isNotController,
        Func<MetadataImage, TEntry, bool>? isApplied,
        CancellationToken cancellation)
        where TEntry : class
        where TResponse : class, IWireMessage<TResponse>
    {
        foreach (List<TEntry> batch in Split(entries, weigh))
        {
            await target.AskControllerAsync(build(batch), response => isNotController(batch, response), cancellation);
        }

        // Brokers apply the log in order, so the last entry stands for all.
        if (entries.Count > 0 && isApplied is not null)
        {
            await target.WaitUntilAsync(image => isApplied(image, entries[^1]), cancellation);
        }
    }

    /// <summary>The entries of each request.</summary>
    public static IEnumerable<List<TEntry>> Split<TEntry>(IEnumerable<TEntry> entries, Func<TEntry, int> weigh)
    {
        List<TEntry> batch = [];
        int weight = 0;
        foreach (TEntry entry in entries)
        {
            if (batch.Count > 0 && weight + weigh(entry) > MaxWeight)
            {
                yield return batch;
                batch = [];
                weight = 0;
            }

            batch.Add(entry);
            weight += weigh(entry);
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }

    /// <summary>Whether the result for one entry asks for a retry.</summary>
    /// <exception cref="SeedException">The controller has refused the entry.</exception>
    public static bool MustRepeat(ErrorCode code, string? message, string origin) => code switch
    {
        ErrorCode.None or ErrorCode.TopicAlreadyExists => false,
        ErrorCode.NotController or ErrorCode.RequestTimedOut => true,
        _ => throw new SeedException($"{origin}: {(string.IsNullOrEmpty(message) ? code.ToString() : message)}"),
    };
}
