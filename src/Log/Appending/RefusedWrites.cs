using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Log;

/// <summary>Logs full-disk errors once a minute per log directory. Clients retry immediately, so a full disk rejects hundreds of writes a
/// second.</summary>
/// <param name="time">The clock.</param>
/// <param name="logger">Logs the refusals.</param>
internal sealed class RefusedWrites(TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Refusals> _byDirectory = [];

    /// <summary>Records a rejected write.</summary>
    /// <param name="directory">The log directory.</param>
    /// <param name="partition">The partition of the write.</param>
    /// <param name="reason">The error.</param>
    public void Note(string directory, TopicPartition partition, StorageFullException reason)
    {
        int count;
        lock (_lock)
        {
            Refusals before = _byDirectory.GetValueOrDefault(directory);
            count = before.Unlogged + 1;
            bool isLogged = before.LoggedAt is not { } loggedAt || time.GetElapsedTime(loggedAt) >= LogInterval;
            long now = time.GetTimestamp();
            _byDirectory[directory] = isLogged ? new Refusals(now, 0, now, reason.Message) : new Refusals(before.LoggedAt, count, now, reason.Message);
            if (!isLogged)
            {
                return;
            }
        }

        LogMessages.WritesRefused(logger, directory, count, partition, reason.Message);
    }

    /// <summary>Why a directory refused a write within the last <paramref name="window"/>; null if it refused none.</summary>
    public string? RecentReason(string directory, TimeSpan window)
    {
        lock (_lock)
        {
            return _byDirectory.TryGetValue(directory, out Refusals last) && time.GetElapsedTime(last.At) < window ? last.Reason : null;
        }
    }

    private readonly record struct Refusals(long? LoggedAt, int Unlogged, long At, string Reason);
}
