using System.Runtime.InteropServices;
using System.Text;

namespace Compat.Text.Yaml;

/// <summary>
/// The values of one file, each identified by a number. A value takes about 20 bytes and its text; an object for each would take five
/// times as much. As a comparer, the store compares the texts of scalars. One thread at a time may use it.
/// </summary>
/// <param name="file">The file's name in messages.</param>
/// <param name="textBytes">The expected size of all scalars.</param>
internal sealed class YamlStore(string file, int textBytes) : IEqualityComparer<int>
{
    /// <summary>A text of this length becomes a string only once, because many aliases may share it.</summary>
    private const int SharedTextBytes = 64;

    /// <summary>A map with more entries gets an index at its first lookup.</summary>
    private const int MaxScannedEntries = 32;

    private readonly BlockList<Value> _values = new();
    private readonly BlockList<int> _children = new();
    private readonly List<byte> _text = new(textBytes);
    private readonly Dictionary<int, string> _sharedTexts = [];
    private readonly Dictionary<int, int[]> _sortedEntries = [];

    public string File => file;

    public YamlKind KindOf(int id) => (YamlKind)_values[id].Kind;

    public int LineOf(int id) => _values[id].Line;

    public bool HasAnchor(int id) => _values[id].HasAnchor;

    public void MarkAnchor(int id) => _values[id].HasAnchor = true;

    /// <summary>The children of a list are its items. Those of a map are its keys, each followed by its value.</summary>
    public int ChildCount(int id) => _values[id].Length;

    public int Child(int id, int index) => _children[_values[id].Start + index];

    public int AddScalar(string text, int line)
    {
        int start = _text.Count;
        int length = Encoding.UTF8.GetByteCount(text);
        CollectionsMarshal.SetCount(_text, start + length);
        Encoding.UTF8.GetBytes(text, CollectionsMarshal.AsSpan(_text)[start..]);
        return _values.Add(new Value(line, start, length, (byte)YamlKind.Scalar));
    }

    public int Add(YamlKind kind, int line, List<int> children)
    {
        int start = _children.Count;
        foreach (int child in children)
        {
            _children.Add(child);
        }

        return _values.Add(new Value(line, start, children.Count, (byte)kind));
    }

    public string TextOf(int id)
    {
        if (_sharedTexts.TryGetValue(id, out string? shared))
        {
            return shared;
        }

        string text = Encoding.UTF8.GetString(BytesOf(id));
        if (_values[id].Length >= SharedTextBytes)
        {
            _sharedTexts.Add(id, text);
        }

        return text;
    }

    /// <summary>The value of a map's key; null if the map lacks the key.</summary>
    public int? Find(int map, string key)
    {
        byte[] wanted = Encoding.UTF8.GetBytes(key);
        int entries = ChildCount(map) / 2;
        if (entries > MaxScannedEntries)
        {
            int[] sorted = SortedEntries(map, entries);
            int position = sorted.AsSpan().BinarySearch(new WantedKey(this, map, wanted));
            return position < 0 ? null : ValueAt(map, sorted[position]);
        }

        for (int entry = 0; entry < entries; entry++)
        {
            if (KeyAt(map, entry).SequenceEqual(wanted))
            {
                return ValueAt(map, entry);
            }
        }

        return null;
    }

    public bool Equals(int x, int y) => BytesOf(x).SequenceEqual(BytesOf(y));

    public int GetHashCode(int obj)
    {
        var hash = new HashCode();
        hash.AddBytes(BytesOf(obj));
        return hash.ToHashCode();
    }

    private ReadOnlySpan<byte> BytesOf(int id) => CollectionsMarshal.AsSpan(_text).Slice(_values[id].Start, _values[id].Length);

    private ReadOnlySpan<byte> KeyAt(int map, int entry) => BytesOf(Child(map, 2 * entry));

    private int ValueAt(int map, int entry) => Child(map, (2 * entry) + 1);

    private int[] SortedEntries(int map, int entries)
    {
        if (!_sortedEntries.TryGetValue(map, out int[]? sorted))
        {
            sorted = [.. Enumerable.Range(0, entries)];
            Array.Sort(sorted, (left, right) => KeyAt(map, left).SequenceCompareTo(KeyAt(map, right)));
            _sortedEntries.Add(map, sorted);
        }

        return sorted;
    }

    /// <summary>Start and length refer to the text for a scalar, and otherwise to the children.</summary>
    private record struct Value(int Line, int Start, int Length, byte Kind, bool HasAnchor = false);

    private readonly struct WantedKey(YamlStore store, int map, byte[] key) : IComparable<int>
    {
        public int CompareTo(int other) => key.AsSpan().SequenceCompareTo(store.KeyAt(map, other));
    }

    /// <summary>A list that grows without copying.</summary>
    private sealed class BlockList<T>
    {
        private const int BlockLength = 256;

        private readonly List<T[]> _blocks = [];

        public int Count { get; private set; }

        public ref T this[int index] => ref _blocks[index / BlockLength][index % BlockLength];

        /// <summary>Returns the item's index.</summary>
        public int Add(T item)
        {
            if (Count % BlockLength == 0)
            {
                _blocks.Add(new T[BlockLength]);
            }

            this[Count] = item;
            return Count++;
        }
    }
}
