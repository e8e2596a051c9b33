using Compat.Replication.Metadata;

namespace Compat.Replication.Tests.Metadata;

public class SortedMapTests
{
    [Fact]
    public void Entries_are_in_the_order_of_their_keys()
    {
        SortedMap<int, string> map = new[] { 5, 1, 10, 3 }.ToSortedMap(key => key, key => $"{key}");

        Assert.Equal([1, 3, 5, 10], map.Keys);
        Assert.Equal(["1", "3", "5", "10"], map.Values);
        Assert.Equal([KeyValuePair.Create(1, "1"), new(3, "3"), new(5, "5"), new(10, "10")], map);
    }

    [Fact]
    public void Strings_are_ordered_by_their_characters() =>
        Assert.Equal(["A", "B", "a", "b"], new[] { "b", "A", "a", "B" }.ToSortedMap(key => key, key => key).Keys);

    [Fact]
    public void A_change_leaves_the_map_as_it_is()
    {
        SortedMap<int, string> one = SortedMap<int, string>.Empty.SetItem(1, "a");

        SortedMap<int, string> changed = one.SetItem(1, "b").SetItem(2, "c");
        SortedMap<int, string> none = one.Remove(1);

        Assert.Equal(["a"], one.Values);
        Assert.Equal(["b", "c"], changed.Values);
        Assert.True(none.IsEmpty);
        Assert.Same(one, one.Remove(2));
    }

    [Fact]
    public void It_does_what_a_dictionary_does()
    {
        var random = new Random(TestSeeds.One(1));
        var expected = new Dictionary<int, int>();
        SortedMap<int, int> map = SortedMap<int, int>.Empty;
        for (int i = 0; i < 1_000; i++)
        {
            int key = random.Next(50);
            bool isRemoval = random.Next(3) == 0;
            map = isRemoval ? map.Remove(key) : map.SetItem(key, i);
            if (isRemoval)
            {
                expected.Remove(key);
            }
            else
            {
                expected[key] = i;
            }

            Assert.Equal(expected.OrderBy(entry => entry.Key), map);
            Assert.Equal(expected.ContainsKey(key), map.ContainsKey(key));
            Assert.Equal(expected.GetValueOrDefault(key), map.GetValueOrDefault(key));
        }
    }

    [Fact]
    public void A_key_without_a_value_is_named() =>
        Assert.Contains("7", Assert.Throws<KeyNotFoundException>(() => SortedMap<int, string>.Empty[7]).Message, StringComparison.Ordinal);
}
