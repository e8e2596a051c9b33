namespace Compat.Coordination.Runtime;

/// <summary>Operations on dictionaries whose values are collections or other mutable state.</summary>
internal static class Dictionaries
{
    /// <summary>The value of a key; a new one is added if the key is missing.</summary>
    public static TValue GetOrAdd<TKey, TValue>(this Dictionary<TKey, TValue> dictionary, TKey key)
        where TKey : notnull
        where TValue : class, new() => dictionary.TryGetValue(key, out TValue? value) ? value : dictionary[key] = new TValue();

    /// <summary>Removes an entry of an inner dictionary, and that dictionary with its last entry. False if there was no such entry.</summary>
    public static bool RemoveNested<TKey, TInner, TValue>(this Dictionary<TKey, Dictionary<TInner, TValue>> dictionary, TKey key, TInner innerKey)
        where TKey : notnull
        where TInner : notnull =>
        dictionary.TryGetValue(key, out Dictionary<TInner, TValue>? inner) && inner.Remove(innerKey) && (inner.Count > 0 || dictionary.Remove(key));
}
