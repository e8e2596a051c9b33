using Compat.Schemas.Json.Loading;

namespace Compat.Schemas.Json.Comparing;

/// <summary>
/// Decides which pairs of shapes are compatible. A pair counts as compatible until a rule refutes it; the pairs that relied on it are then judged again. So
/// recursive schemas need no special case, a shared definition is judged once, and pairs that lie too deep for the stack can wait in a queue.
/// </summary>
internal sealed class Verdicts(ShapeBuilder shapes, WorkBudget budget, bool isLenient) : Rules(shapes, budget, isLenient)
{
    private const int MaxNesting = 64;

    // A pair stays in memory until the comparison ends, so it costs more than its time.
    private const int StepsPerPair = 30;

    private readonly HashSet<ShapePair> _pairs = [];
    private readonly Queue<ShapePair> _waiting = new();
    private ShapePair? _current;
    private int _nesting;

    protected override bool IsDone => _current!.IsRefuted;

    /// <summary>The final verdict: the change that refuted the pair, or null if it is compatible.</summary>
    public Change? Refutation(Shape writer, Shape reader)
    {
        ShapePair pair = PairOf(writer, reader);
        while (_waiting.TryDequeue(out ShapePair? next))
        {
            next.IsWaiting = false;
            if (!next.IsRefuted)
            {
                Judge(next);
            }
        }

        return pair.Refutation;
    }

    /// <summary>The verdict so far.</summary>
    public override bool Reads(Shape writer, Shape reader)
    {
        ShapePair pair = PairOf(writer, reader);
        if (!pair.IsRefuted && !pair.IsLeaf)
        {
            Budget.Spend(3);
            (pair.Dependents ??= []).Add(_current!);
        }

        return !pair.IsRefuted;
    }

    protected override void Found(Change change) => _current!.Refutation ??= change;

    protected override bool Descend(string keyword, string? name, Shape writer, Shape reader)
    {
        bool isCompatible = !IsDone && Reads(writer, reader);
        if (!isCompatible && !IsDone)
        {
            Found(new Change(Change.Below, keyword, name) { Writer = writer, Reader = reader });
        }

        return isCompatible;
    }

    private ShapePair PairOf(Shape writer, Shape reader)
    {
        Budget.Spend(2);
        var pair = new ShapePair(Shapes.Followed(writer), Shapes.Followed(reader));
        if (pair.IsLeaf)
        {
            Judge(pair);
        }
        else if (_pairs.TryGetValue(pair, out ShapePair? known))
        {
            return known;
        }
        else
        {
            Budget.Spend(StepsPerPair);
            _pairs.Add(pair);
            if (_nesting < MaxNesting)
            {
                Judge(pair);
            }
            else
            {
                Enqueue(pair);
            }
        }

        return pair;
    }

    private void Judge(ShapePair pair)
    {
        ShapePair? outer = _current;
        _current = pair;
        _nesting++;
        Compare(pair.Writer, pair.Reader);
        _nesting--;
        _current = outer;
        if (pair is { IsRefuted: true, Dependents: { } dependents })
        {
            pair.Dependents = null;
            foreach (ShapePair dependent in dependents)
            {
                Enqueue(dependent);
            }
        }
    }

    private void Enqueue(ShapePair pair)
    {
        if (!pair.IsWaiting && !pair.IsRefuted)
        {
            pair.IsWaiting = true;
            _waiting.Enqueue(pair);
        }
    }
}

/// <summary>A writer's shape and a reader's shape. Two pairs are equal if they have the same two objects.</summary>
internal sealed class ShapePair(Shape writer, Shape reader)
{
    public Shape Writer => writer;

    public Shape Reader => reader;

    /// <summary>True if the verdict is quick and depends on no other pair, so that it is not worth keeping.</summary>
    public bool IsLeaf => !writer.IsCombination && !reader.IsCombination && (writer.Kind != reader.Kind || writer.Kind is not ("object" or "array" or "enum" or "not" or "$ref"));

    /// <summary>The first incompatible change. Any pair that it names was refuted earlier, so a chain of refutations has an end.</summary>
    public Change? Refutation { get; set; }

    public bool IsRefuted => Refutation is not null;

    public bool IsWaiting { get; set; }

    /// <summary>The pairs whose verdicts assume that this one is compatible.</summary>
    public List<ShapePair>? Dependents { get; set; }

    public override bool Equals(object? obj) => obj is ShapePair other && other.Writer == writer && other.Reader == reader;

    public override int GetHashCode() => HashCode.Combine(writer.GetHashCode(), reader.GetHashCode());
}
