using Compat.Tools.Tests;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer(typeof(SeededOrder))]
[assembly: TestCaseOrderer(typeof(SeededOrder))]

namespace Compat.Tools.Tests;

/// <summary>Orders classes and tests by <c>COMPAT_SEEDS</c>, to find those that depend on what others leave in <see cref="SharedKafka"/>.</summary>
public sealed class SeededOrder : ITestCollectionOrderer, ITestCaseOrderer
{
    private static readonly int Seed = TestSeeds.Select(quick: 1, all: 1)[0];

    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection => Shuffle(testCollections, collection => collection.TestCollectionClassName ?? collection.TestCollectionDisplayName);

    public IReadOnlyCollection<T> OrderTestCases<T>(IReadOnlyCollection<T> testCases)
        where T : notnull, ITestCase => Shuffle(testCases, test => test.TestCaseDisplayName);

    private static T[] Shuffle<T>(IEnumerable<T> items, Func<T, string> nameOf)
    {
        T[] ordered = [.. items.OrderBy(nameOf, StringComparer.Ordinal)];
        new Random(Seed).Shuffle(ordered);
        return ordered;
    }
}
