namespace Compat.Sequences.Tests;

internal static class RandomChoices
{
    public static T Pick<T>(this Random random, params T[] choices) => choices[random.Next(choices.Length)];

    public static string Letter(this Random random, string letters) => letters.Substring(random.Next(letters.Length), 1);

    public static bool OneIn(this Random random, int count) => random.Next(count) == 0;

    public static T[] Repeat<T>(int count, Func<T> draw) => [.. Enumerable.Range(0, count).Select(_ => draw())];

    public static T Weighted<T>(this Random random, params (double Weight, T Choice)[] choices)
    {
        double rest = random.NextDouble() * choices.Sum(each => each.Weight);
        foreach ((double weight, T choice) in choices)
        {
            rest -= weight;
            if (rest < 0)
            {
                return choice;
            }
        }

        return choices.Last(each => each.Weight > 0).Choice;
    }
}
