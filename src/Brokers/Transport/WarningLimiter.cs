using System.Net;
using Compat.Platform.Network;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Transport;

/// <summary>
/// Keeps clients from filling the log. Each mistake of a client is a warning once an hour. Each client has a budget of warnings a minute, so that it cannot
/// use up that of all clients. The other lines are logged at debug level.
/// </summary>
/// <param name="time">The clock.</param>
internal sealed class WarningLimiter(TimeProvider time)
{
    /// <summary>The warnings of one client in a minute.</summary>
    internal const int WarningsPerClient = 20;

    /// <summary>The warnings of all clients in a minute. This also bounds the limiter's memory.</summary>
    internal const int WarningsOfAll = 200;

    private readonly Lock _lock = new();
    private long _hourStart = time.GetTimestamp();
    private long _minuteStart = time.GetTimestamp();
    private int _spentByAll;

    // Only a mistake's hash is kept, because a client chooses its length. The first mistake creates both tables, under the lock.
    private HashSet<(IPAddress Address, Principal? User, int Mistake)> Warned => field ??= [];

    private Dictionary<(IPAddress Address, Principal? User), int> Spent => field ??= [];

    /// <summary>The level of a line about a client's mistake.</summary>
    /// <param name="address">The client's address.</param>
    /// <param name="mistake">What it did wrong.</param>
    /// <param name="user">The client's user, if users at one address have separate budgets.</param>
    public LogLevel LevelOf(IPAddress address, string mistake, Principal? user = null)
    {
        lock (_lock)
        {
            if (time.GetElapsedTime(_hourStart) >= TimeSpan.FromHours(1))
            {
                Warned.Clear();
                _hourStart = time.GetTimestamp();
            }

            if (time.GetElapsedTime(_minuteStart) >= TimeSpan.FromMinutes(1))
            {
                Spent.Clear();
                _spentByAll = 0;
                _minuteStart = time.GetTimestamp();
            }

            int spent = Spent.GetValueOrDefault((address, user));
            if (spent >= WarningsPerClient || _spentByAll >= WarningsOfAll || !Warned.Add((address, user, mistake.GetHashCode(StringComparison.Ordinal))))
            {
                return LogLevel.Debug;
            }

            Spent[(address, user)] = spent + 1;
            _spentByAll++;
            return LogLevel.Warning;
        }
    }
}
