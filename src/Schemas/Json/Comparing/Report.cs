using Compat.Schemas.Formats;
using Compat.Schemas.Json.Loading;

namespace Compat.Schemas.Json.Comparing;

/// <summary>Lists the incompatibilities of two schemas. It visits each incompatible pair once, so a shared definition is reported at its shortest path.</summary>
internal sealed class Report : Rules
{
    private const int MaxPathLength = 1000;

    // A description explains a branch by a report of its own, which may meet branches again.
    private const int MaxNesting = 8;

    private readonly List<Incompatibility> _problems = [];
    private readonly HashSet<ShapePair> _seen = [];
    private readonly Queue<Place> _places = new();
    private readonly Verdicts _verdicts;
    private readonly Comparison _comparison;
    private readonly int _nesting;
    private Place? _place;

    private Report(ShapeBuilder shapes, WorkBudget budget, Verdicts verdicts, Comparison comparison, int nesting)
        : base(shapes, budget, comparison.IsLenient)
    {
        _verdicts = verdicts;
        _comparison = comparison;
        _nesting = nesting;
    }

    protected override bool IsDone => _problems.Count >= (_nesting == 0 ? SchemaLimits.MaxIncompatibilities : 1);

    public static List<Incompatibility> Of(Subschema writer, Subschema reader, Comparison comparison)
    {
        var shapes = new ShapeBuilder();
        var budget = new WorkBudget("The comparison");
        var report = new Report(shapes, budget, new Verdicts(shapes, budget, comparison.IsLenient), comparison, 0);
        try
        {
            report.Walk(shapes.Of(writer), shapes.Of(reader));
        }
        catch (SchemaException limit)
        {
            // What has been found is true, and more useful than the limit.
            if (report._problems.Count == 0)
            {
                report._problems.Add(new Incompatibility("COMPARISON_FAILED", "#/", $"The schemas cannot be compared. {limit.Message}"));
            }
        }

        return report._problems;
    }

    public override bool Reads(Shape writer, Shape reader) => _verdicts.IsCompatible(writer, reader);

    protected override void Found(Change change)
    {
        if (!IsDone)
        {
            string path = PathOf(new Place(_place, change.Keyword, change.Name, null));
            _problems.Add(new Incompatibility(change.Kind, path, new Advice(change, path, _comparison).Text + Cause(change)));
        }
    }

    protected override bool Descend(string keyword, string? name, Shape writer, Shape reader)
    {
        if (Reads(writer, reader))
        {
            return true;
        }

        var pair = new ShapePair(Shapes.Followed(writer), Shapes.Followed(reader));
        if (_seen.Add(pair))
        {
            _places.Enqueue(new Place(_place, keyword, name, pair));
        }

        return false;
    }

    private static string PathOf(Place place)
    {
        string path = "";
        for (Place? step = place; step is not null; step = step.Outer)
        {
            if (path.Length > MaxPathLength)
            {
                return "#/..." + path;
            }

            path = (step.Keyword.Length > 0 ? "/" + step.Keyword : "") + (step.Name is null ? "" : "/" + SchemaJson.Printable(step.Name, 100)) + path;
        }

        return path.Length > 0 ? "#" + path : "#/";
    }

    private void Walk(Shape writer, Shape reader)
    {
        Descend("", null, writer, reader);
        while (!IsDone && _places.TryDequeue(out _place))
        {
            Compare(_place.Pair!.Writer, _place.Pair.Reader);
        }
    }

    /// <summary>Why a branch does not fit. Confluent's kinds stop at the combination, but the change to undo is usually inside it.</summary>
    private string Cause(Change change)
    {
        Shape? writer = change.Writer;
        Shape? reader = change.Reader;
        if (change.Kind == "TYPE_CHANGED" && reader!.Kind is "anyOf" or "oneOf")
        {
            reader = reader.Branches.Find(branch => Shapes.Followed(branch).Kind == change.Writer!.Kind);
        }
        else if (change.Kind != "COMBINED_TYPE_SUBSCHEMAS_CHANGED")
        {
            return "";
        }

        if (reader is null || _nesting == MaxNesting)
        {
            return "";
        }

        var inner = new Report(Shapes, Budget, _verdicts, _comparison, _nesting + 1) { _place = _place };
        inner.Walk(writer!, reader);
        return inner._problems is [var first] ? " In the closest branch: " + first.Description : "";
    }

    /// <summary>A pair, and the steps by which the walk reached it.</summary>
    private sealed class Place(Place? outer, string keyword, string? name, ShapePair? pair)
    {
        public Place? Outer => outer;

        public string Keyword => keyword;

        public string? Name => name;

        public ShapePair? Pair => pair;
    }
}
