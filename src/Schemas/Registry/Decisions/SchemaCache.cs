namespace Compat.Schemas.Registry.Decisions;

/// <summary>Recently parsed schemas, in two generations. When the young one is full, the old one is dropped. Several threads may use it.</summary>
internal sealed class SchemaCache
{
    /// <summary>The texts of one generation. A parsed schema takes 10 to 30 times its text.</summary>
    private const int MaxBytes = 1 << 20;

    /// <summary>Small schemas count as this much. They parse in less time than the garbage collector needs to keep thousands of them.</summary>
    private const int MinBytes = 16 << 10;

    private const int ImportBytes = 256;

    private readonly Lock _lock = new();
    private Dictionary<ResolvedSchema, ParseResult> _young = [];
    private Dictionary<ResolvedSchema, ParseResult> _old = [];
    private long _youngBytes;

    public ParseResult? Find(ResolvedSchema input)
    {
        lock (_lock)
        {
            if (!_young.TryGetValue(input, out ParseResult? result) && _old.Remove(input, out result))
            {
                Add(input, result);
            }

            return result;
        }
    }

    public ParseResult Parse(ResolvedSchema input)
    {
        if (Find(input) is { } known)
        {
            return known;
        }

        var result = new ParseResult(input);
        lock (_lock)
        {
            Add(input, result);
        }

        return result;
    }

    private void Add(ResolvedSchema input, ParseResult result)
    {
        if (_youngBytes > MaxBytes)
        {
            _old = _young;
            _young = [];
            _youngBytes = 0;
        }

        _young[input] = result;
        _youngBytes += Math.Max(MinBytes, input.Bytes + (input.Content.Metadata?.Json.Length ?? 0) + (input.Content.RuleSet?.Json.Length ?? 0) + (ImportBytes * input.Imports.Count));
    }
}
