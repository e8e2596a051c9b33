using Compat.Schemas.Json.Loading;
using Compat.Schemas.Values;

namespace Compat.Schemas.Json.Comparing;

/// <summary>
/// A schema as Confluent's registry compares it: one kind of constraint, or a combination of shapes. <c>{"type":"string","enum":["a"]}</c> is an allOf of a
/// string and an enum, and a list of types is an anyOf.
/// </summary>
/// <param name="kind">A type, where "number" includes integers; a keyword such as "enum", "oneOf", "if" or "$ref"; or "true" or "false".</param>
internal sealed class Shape(string kind)
{
    private Shape[]? _distinctBranches;
    private int _hash;

    public string Kind => kind;

    /// <summary>The type that the schema names. Null if only the keywords suggest one.</summary>
    public string? Type { get; set; }

    public Dictionary<string, Keyword> Keywords { get; } = [];

    public List<Shape> Branches { get; } = [];

    /// <summary>True for a combination that the schema does not spell out.</summary>
    public bool IsImplied { get; init; }

    /// <summary>The schema, if the shape stands for all of it.</summary>
    public Subschema? Source { get; set; }

    /// <summary>The members of the schema that constrain nothing. They only tell otherwise equal branches apart.</summary>
    public List<JsonValue> Annotations { get; } = [];

    public bool HasDefault { get; set; }

    public bool IsCombination => kind is "allOf" or "anyOf" or "oneOf";

    /// <summary>Kafka Connect has written decimals both as strings and as numbers, with this mark.</summary>
    public bool IsConnectBytes => Source?.Json.StringAt("connect.type") == "bytes";

    /// <summary>The branches without repetitions.</summary>
    public Shape[] DistinctBranches => _distinctBranches ??= Branches.FindAll(new HashSet<Shape>(new SameShape()).Add).ToArray();

    /// <summary>A hash code of the shape's text.</summary>
    public int Hash => _hash != 0 ? _hash : _hash = ComputeHash() | 1;

    public Keyword? this[string name] => Keywords.TryGetValue(name, out Keyword? keyword) ? keyword : null;

    public Shape With(Keyword? keyword)
    {
        if (keyword is not null)
        {
            Keywords[keyword.Name] = keyword;
        }

        return this;
    }

    private int ComputeHash()
    {
        int hash = (Type ?? kind).GetHashCode();
        foreach (Shape branch in Branches)
        {
            hash = HashCode.Combine(hash, branch.Hash);
        }

        foreach (JsonValue member in Members())
        {
            hash += HashCode.Combine(member.Name.GetHashCode(), member.Hash);
        }

        return hash;
    }

    private List<JsonValue> Members()
    {
        var members = new List<JsonValue>(Annotations);
        foreach (Keyword keyword in Keywords.Values)
        {
            members.Add(keyword.Value);
        }

        return members;
    }

    private sealed class SameShape : IEqualityComparer<Shape>
    {
        public bool Equals(Shape? x, Shape? y)
        {
            if (x!.Hash != y!.Hash || x.Kind != y.Kind || x.Type != y.Type || x.Branches.Count != y.Branches.Count
                || x.Keywords.Count != y.Keywords.Count || x.Annotations.Count != y.Annotations.Count)
            {
                return false;
            }

            for (int i = 0; i < x.Branches.Count; i++)
            {
                if (!Equals(x.Branches[i], y.Branches[i]))
                {
                    return false;
                }
            }

            foreach (JsonValue member in x.Members())
            {
                if ((y[member.Name]?.Value ?? y.Source?.Json[member.Name])?.IsSameAs(member) != true)
                {
                    return false;
                }
            }

            return true;
        }

        public int GetHashCode(Shape obj) => obj.Hash;
    }
}
