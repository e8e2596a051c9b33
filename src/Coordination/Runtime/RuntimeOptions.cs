using Compat.Platform;
using Compat.Wire.Records;

namespace Compat.Coordination.Runtime;

/// <summary>What a coordinator's runtime is told by the configuration.</summary>
/// <param name="Name">What log messages call the coordinator.</param>
/// <param name="CommitTimeoutMs">Milliseconds an answer waits for its records to be committed (offsets.commit.timeout.ms).</param>
/// <param name="Compression">How batches are compressed (offsets.topic.compression.codec).</param>
internal sealed record RuntimeOptions(string Name, int CommitTimeoutMs, CompressionType Compression)
{
    /// <summary>The delay before failed work is repeated. A disk or peer that refuses everything must not be asked at the rate of requests.</summary>
    public static Backoff Retries => Backoff.FromMilliseconds(100, 5_000);
}
