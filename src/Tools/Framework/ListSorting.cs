using System.Runtime.InteropServices;

namespace Compat.Tools.Framework;

internal static class ListSorting
{
    /// <summary>
    /// Replaces <c>List.Sort</c>. One call of that method on a list of classes makes the native compiler generate sorting types for every such list in
    /// the program, and each start would pay for them.
    /// </summary>
    public static void SortInPlace<T>(this List<T> list, Comparison<T> comparison) => CollectionsMarshal.AsSpan(list).Sort(comparison);
}
