namespace Compat.Platform;

/// <summary>
/// LINQ's Skip and Take without their specialized iterators. The native compiler adds those to every query over classes, about 1,900 types that each
/// start has to unpack.
/// </summary>
public static class Sequences
{
    /// <summary>The items after the first <paramref name="count"/>. A list is not read before that position.</summary>
    public static IEnumerable<T> Drop<T>(this IEnumerable<T> items, int count)
    {
        if (items is IReadOnlyList<T> list)
        {
            for (int index = Math.Max(count, 0); index < list.Count; index++)
            {
                yield return list[index];
            }

            yield break;
        }

        foreach (T item in items)
        {
            if (count > 0)
            {
                count--;
            }
            else
            {
                yield return item;
            }
        }
    }

    /// <summary>At most the first <paramref name="count"/> items. The item after them is not requested.</summary>
    public static IEnumerable<T> Limit<T>(this IEnumerable<T> items, int count)
    {
        using IEnumerator<T> reader = items.GetEnumerator();
        for (; count > 0 && reader.MoveNext(); count--)
        {
            yield return reader.Current;
        }
    }
}
