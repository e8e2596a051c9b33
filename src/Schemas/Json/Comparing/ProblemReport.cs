using Compat.Schemas.Formats;
using Compat.Schemas.Json.Loading;

namespace Compat.Schemas.Json.Comparing;

/// <summary>Lists the incompatibilities of two schemas. It visits each incompatible pair once, so a shared definition is reported at its shortest path.</summary>
internal sealed class ProblemReport : Rules
{
    private const int MaxPathLength = 1000;

    private readonly List<Incompatibility> _problems = [];
    private readonly HashSet<ShapePair> _seen = [];
    private readonly Queue<Place> _places = new();
    private readonly Verdicts _verdicts;
    private readonly Comparison _comparison;
    private Place? _place;

    private ProblemReport(ShapeBuilder shapes, WorkBudget budget, Verdicts verdicts, Comparison comparison)
        : base(shapes, budget, comparison.IsLenient)
    {
        _verdicts = verdicts;
        _comparison = comparison;
    }

    protected override bool IsDone => _problems.Count >= SchemaLimits.MaxIncompatibilities;

    public static List<Incompatibility> Of(Subschema writer, Subschema reader, Comparison comparison)
    {
        var shapes = new ShapeBuilder();
        var budget = new WorkBudget("The comparison");
        var report = new ProblemReport(shapes, budget, new Verdicts(shapes, budget, comparison.IsLenient), comparison);
        try
        {
            report.Walk(shapes.Of(writer), shapes.Of(reader));
        }
        catch (SchemaException limit)
        {
            // What has been found is true, and more useful than the limit.
            if (report._problems.Count == 0)
            {
                report._problems.Add(new Incompatibility("COMPARISON_FAILED", "#/", $"The schemas at path '#/' cannot be compared. {limit.Message}"));
            }
        }

        return report._problems;
    }

    public override bool Reads(Shape writer, Shape reader) => _verdicts.Refutation(writer, reader) is null;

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
    private string Cause(Change outer)
    {
        // By now, recursion may have refuted other branches too. The first refutation names the branch that began it.
        Change change = _verdicts.Refutation(_place!.Pair!.Writer, _place.Pair.Reader) is { } first && first.Kind == outer.Kind ? first : outer;
        Place place = _place;
        int steps = 0;
        for (; Inside(change) is { } inner; steps++)
        {
            place = new Place(place, change.Keyword, change.Name, null);
            change = inner;
        }

        return steps == 0 ? "" : " In the closest branch: " + new Advice(change, PathOf(new Place(place, change.Keyword, change.Name, null)), _comparison).Text;
    }

    private Change? Inside(Change change)
    {
        Shape? reader = change.Kind is Change.Below or "COMBINED_TYPE_SUBSCHEMAS_CHANGED" ? change.Reader : null;
        if (change is { Kind: "TYPE_CHANGED", Reader.Kind: "anyOf" or "oneOf" })
        {
            Budget.Spend(change.Reader.Branches.Count);
            reader = change.Reader.Branches.Find(branch => Shapes.Followed(branch).Kind == change.Writer!.Kind);
        }

        return reader is null ? null : _verdicts.Refutation(change.Writer!, reader);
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
