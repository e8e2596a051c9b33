namespace Compat.Schemas.Protobuf.Model;

/// <summary>An element that has a name in a scope.</summary>
internal abstract class Declaration : Element
{
    /// <summary>The scope that this declaration opens. Its name is the declaration's full name.</summary>
    public Scope Scope { get; set; } = null!;

    public ProtoFile File { get; set; } = null!;

    public string FullName => Scope.FullName;

    /// <summary>The full name without the package.</summary>
    public string LocalName => File.Package.Length == 0 ? FullName : FullName[(File.Package.Length + 1)..];
}

/// <summary>A file or a message.</summary>
internal abstract class Container : Declaration
{
    public List<Message> Messages { get; } = [];

    public List<EnumType> Enums { get; } = [];

    /// <summary>The <c>extend</c> blocks.</summary>
    public List<FieldBlock> Extends { get; } = [];
}

internal sealed class ProtoFile : Container
{
    /// <summary>Null if the file does not state it, which means proto2.</summary>
    public string? Syntax { get; set; }

    public bool IsProto3 => Syntax == "proto3";

    public string Package { get; set; } = "";

    public List<Element> Imports { get; } = [];

    public List<Element> PublicImports { get; } = [];

    public List<Service> Services { get; } = [];
}

internal sealed class Message : Container
{
    /// <summary>The fields and groups outside of oneofs.</summary>
    public List<Field> Fields { get; } = [];

    public List<FieldBlock> Oneofs { get; } = [];

    public List<RangeList> Reserved { get; } = [];

    public List<RangeList> ExtensionRanges { get; } = [];

    /// <summary>Whether this is the entry of a map. Its fields are then <c>key</c> and <c>value</c>.</summary>
    public bool IsMapEntry { get; set; }

    public Field Key => Fields[Fields[0].Name == "key" ? 0 : 1];

    public Field Value => Fields[Fields[0].Name == "key" ? 1 : 0];

    /// <summary>Built at the first use. Two threads may both build it, with the same result.</summary>
    public FieldIndex Index => field ??= new FieldIndex(this);

    /// <summary>The fields of the oneofs, and then the others.</summary>
    public List<Field> AllFields()
    {
        if (Oneofs.Count == 0)
        {
            return Fields;
        }

        var all = new List<Field>();
        foreach (var oneof in Oneofs)
        {
            all.AddRange(oneof.Fields);
        }

        all.AddRange(Fields);
        return all;
    }
}

internal sealed class EnumType : Declaration
{
    private Dictionary<string, Element>? _byName;
    private Dictionary<int, Element>? _byNumber;

    public List<Element> Values { get; } = [];

    public List<RangeList> Reserved { get; } = [];

    public Element? Find(string name)
    {
        if (_byName == null)
        {
            var byName = new Dictionary<string, Element>();
            foreach (var value in Values)
            {
                byName.TryAdd(value.Name, value);
            }

            _byName = byName;
        }

        return _byName.TryGetValue(name, out var found) ? found : null;
    }

    /// <summary>The first value with this number.</summary>
    public Element? Find(int number)
    {
        if (_byNumber == null)
        {
            var byNumber = new Dictionary<int, Element>();
            foreach (var value in Values)
            {
                byNumber.TryAdd(value.Number, value);
            }

            _byNumber = byNumber;
        }

        return _byNumber.TryGetValue(number, out var found) ? found : null;
    }
}

/// <summary>A <c>oneof</c>, or an <c>extend</c> block whose name is the extended type as written.</summary>
internal sealed class FieldBlock : Element
{
    public List<Field> Fields { get; } = [];

    public Declaration? Extended { get; set; }
}

/// <summary>One <c>reserved</c> or <c>extensions</c> statement.</summary>
internal sealed class RangeList : Element
{
    public List<NumberRange> Ranges { get; } = [];
}

/// <summary>A number, an inclusive range of numbers, or a reserved name.</summary>
internal sealed class NumberRange : Element
{
    /// <summary>Null for a single number or a name.</summary>
    public int? To { get; init; }

    public bool IsName { get; private init; }

    public int Last => To ?? Number;

    /// <summary>A reserved name. It sorts after all numbers.</summary>
    public static NumberRange Of(string name) => new() { Name = name, Number = int.MaxValue, IsName = true };
}

internal sealed class Service : Element
{
    public List<Method> Methods { get; } = [];
}

/// <summary>An <c>rpc</c>. The label of a streamed request or response is <see cref="Label.Repeated"/>.</summary>
internal sealed class Method : Element
{
    public Field Request { get; } = new();

    public Field Response { get; } = new();
}
