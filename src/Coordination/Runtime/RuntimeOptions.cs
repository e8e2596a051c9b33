using Compat.Platform;
using Compat.Wire.Records;

namespace Compat.Coordination.Runtime;

/// <summary>The settings of a coordinator's runtime.</summary>
/// <param name="Name">The coordinator's name in log messages.</param>
/// <param name="CommitTimeoutMs">Milliseconds that a response waits for its records to be committed (offsets.commit.timeout.ms).</param>
/// <param name="Compression">How batches are compressed (offsets.topic.compression.codec).</param>
internal sealed record RuntimeOptions(string Name, int CommitTimeoutMs, CompressionType Compression)
{
    /// <summary>What lost records mean for this coordinator's clients, as sentences for the log.</summary>
    public string EffectOfLoss { get; init; } = "";

    /// <summary>The delay before failed work is repeated. A disk or peer that refuses everything must not be asked at the rate of requests.</summary>
    public static Backoff Retries => Backoff.FromMilliseconds(100, 5_000);
}
