namespace Compat.Operations.Tests.Laws;

/// <summary>The choices of one seed.</summary>
internal sealed class Dice(int seed)
{
    private readonly Random _random = new(seed);

    public int Below(int limit) => _random.Next(limit);

    public int Between(int lowest, int highest) => _random.Next(lowest, highest + 1);

    public long NextLong() => _random.NextInt64();

    public bool OneIn(int cases) => _random.Next(cases) == 0;

    public T Pick<T>(params IReadOnlyList<T> choices) => choices[_random.Next(choices.Count)];

    public T[] Shuffle<T>(IEnumerable<T> items)
    {
        T[] shuffled = [.. items];
        _random.Shuffle(shuffled);
        return shuffled;
    }
}
