namespace Compat.Web.Console.Api;

/// <summary>The expensive calls that one broker runs at the same time.</summary>
internal sealed class CallLimits
{
    public Counter Searches { get; } = new("searches", 8);

    public Counter Streams { get; } = new("streams", 64);

    internal sealed class Counter(string name, int limit)
    {
        private int _count;

        /// <summary>Returns true, or throws status 429.</summary>
        public bool Enter()
        {
            if (Interlocked.Increment(ref _count) <= limit)
            {
                return true;
            }

            Leave();
            throw new ConsoleException(429, "TOO_MANY_REQUESTS", $"This broker is running {limit} {name}, which is its limit. Try again in a moment.");
        }

        public void Leave() => Interlocked.Decrement(ref _count);
    }
}
