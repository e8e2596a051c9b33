using System.Text.RegularExpressions;

namespace Compat.Text.Patterns;

/// <summary>
/// A .NET regular expression that is compiled at its first use and limited in time and memory. The NonBacktracking engine builds states while it matches, and a
/// short pattern with nested counts can make it allocate gigabytes. Thread-safe.
/// </summary>
internal sealed class BoundedRegex(string pattern, RegexOptions options)
{
    private const long MaxAutomatonBytes = 32 << 20;

    // An attempt also times out when the process is paused or starved, which must not change the result.
    private const int MaxAttempts = 2;

    // By default the engine refuses 2,000 characters between anchors, which a list of a hundred topic names exceeds. The translator has its own limit.
    private const string EngineLimitSetting = "REGEX_NONBACKTRACKING_MAX_AUTOMATA_SIZE";

    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromMilliseconds(250);
    private static readonly Lock EngineLimitLock = new();

    private Regex? _regex;
    private long _allocatedBytes;

    /// <summary>Uses the expression; the type's default if that exceeds the time limit.</summary>
    public T? Run<T>(Func<Regex, T> use)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            Regex regex = _regex ??= Compile();
            long before = GC.GetAllocatedBytesForCurrentThread();
            try
            {
                return use(regex);
            }
            catch (RegexMatchTimeoutException)
            {
                // The next attempt continues with the states that this one has built.
            }
            finally
            {
                if (Interlocked.Add(ref _allocatedBytes, GC.GetAllocatedBytesForCurrentThread() - before) > MaxAutomatonBytes)
                {
                    (_regex, _allocatedBytes) = (null, 0);
                }
            }
        }

        return default;
    }

    private Regex Compile()
    {
        try
        {
            return Create();
        }
        catch (NotSupportedException)
        {
            return CreateWithoutEngineLimit();
        }
    }

    // The setting is global, and the broker may run inside a user's test process. Only the constructor reads it.
    private Regex CreateWithoutEngineLimit()
    {
        lock (EngineLimitLock)
        {
            object? hostLimit = AppContext.GetData(EngineLimitSetting);
            AppContext.SetData(EngineLimitSetting, int.MaxValue);
            try
            {
                return Create();
            }
            finally
            {
                AppContext.SetData(EngineLimitSetting, hostLimit);
            }
        }
    }

    private Regex Create() => new(pattern, options | RegexOptions.CultureInvariant, AttemptTimeout);
}
