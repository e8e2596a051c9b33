namespace Compat.Schemas.Protobuf.Model;

/// <summary>A part of a file. The reader and the linker fill it in, and nothing changes it afterwards.</summary>
internal class Element
{
    private List<ProtoOption>? _options;

    public string Name { get; set; } = "";

    /// <summary>The number of a field or an enum value, or the start of a range.</summary>
    public int Number { get; set; }

    public IReadOnlyList<ProtoOption> Options => (IReadOnlyList<ProtoOption>?)_options ?? [];

    /// <summary>A stable sort by number and name. All kinds of elements share it, because each sorted type enlarges the native binary.</summary>
    public static IEnumerable<Element> Sorted(IEnumerable<Element> elements) => elements.Order(new ByNumberAndName());

    public static List<T> SortedList<T>(List<T> elements)
        where T : Element
    {
        var sorted = new List<T>(elements.Count);
        foreach (T element in Sorted(elements))
        {
            sorted.Add(element);
        }

        return sorted;
    }

    public void Add(ProtoOption option) => (_options ??= []).Add(option);

    public void SetOptions(List<ProtoOption> options) => _options = options;

    /// <summary>The value of a boolean option of the language, or null if it is not set.</summary>
    public bool? Flag(string name)
    {
        for (int i = Options.Count - 1; i >= 0; i--)
        {
            if (!Options[i].IsCustom && Options[i].Name == name)
            {
                return Options[i].IsTrue;
            }
        }

        return null;
    }

    private sealed class ByNumberAndName : IComparer<Element>
    {
        public int Compare(Element? x, Element? y) => x!.Number != y!.Number ? x.Number.CompareTo(y.Number) : string.CompareOrdinal(x.Name, y.Name);
    }
}
