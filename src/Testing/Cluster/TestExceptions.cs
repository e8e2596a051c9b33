namespace Compat.Testing.Cluster;

/// <summary>
/// Remembers the last exception of each test. Under <c>await using</c>, an exception of the disposal replaces the test's own.
/// The runtime does not tell whether a test has caught its exception, so a strict failure includes it and is never suppressed.
/// </summary>
internal static class TestExceptions
{
    private static readonly AsyncLocal<Exception?> Last = new();
    private static int _isWatching;

    /// <summary>Starts to watch, for the life of the process.</summary>
    public static void Watch()
    {
        if (Interlocked.Exchange(ref _isWatching, 1) == 0)
        {
            AppDomain.CurrentDomain.FirstChanceException += static (_, thrown) => Last.Value = thrown.Exception;
        }
    }

    /// <summary>Runs a disposal, and adds the caller's last exception to its failure.</summary>
    public static async ValueTask PreserveAsync(Func<Task> dispose)
    {
        Exception? own = Last.Value;
        try
        {
            await dispose();
        }
        catch (KafkaAssertionException failure) when (own is not null)
        {
            throw new KafkaAssertionException($"{failure.Message}\nThe test's last exception was: {own.Message}", own);
        }
    }
}
