using Compat.Log;
using Compat.Wire;

namespace Compat.Brokers.Fetching;

/// <summary>
/// Damage can last for hours, and several clients repeat a failed fetch at once. So a consumer's fetch that has found only damage waits like
/// one that has found nothing. Records or another error end that wait.
/// </summary>
internal static class LastingDamage
{
    /// <summary>The limit of that wait. A client's full wait would delay the error by up to 10 s.</summary>
    public const int MaxWaitMs = 500;

    /// <summary>Whether a read has failed because of its log's content or device. A log returns NotLeaderOrFollower while another replica may be whole.</summary>
    public static bool IsCauseOf(in LogReadResult result) =>
        result.ErrorCode is ErrorCode.CorruptMessage or ErrorCode.NotLeaderOrFollower or ErrorCode.KafkaStorageError;
}
