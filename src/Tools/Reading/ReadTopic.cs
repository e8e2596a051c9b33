using System.Buffers.Binary;
using Compat.Operations.Filtering;
using Compat.Operations.Pulling;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Tools.Formatting;
using Compat.Tools.Framework;
using Compat.Tools.Registry;
using Compat.Wire.Records;

namespace Compat.Tools.Reading;

/// <summary>Decodes one topic of <c>compat read</c> for the search and the output, and reports what stayed undecoded.</summary>
internal sealed class ReadTopic
{
    private readonly ToolRun _run;
    private readonly string _prefix;
    private readonly LenientDecoder _decoder;
    private readonly RecordText _text;
    private readonly bool _mayLackRegistry;
    private bool _lacksRegistry;
    private bool _hasMatchedUndecoded;
    private bool _hasSkippedEncoded;
    private string? _firstUnsearched;

    public ReadTopic(ToolRun run, string name, RemoteSchemas? schemas, bool isRegistryAsked, FormatOptions formats, bool isOneOfSeveral)
    {
        _run = run;
        _prefix = isOneOfSeveral ? $"compat read: {name}:" : "compat read:";

        // Scripts read the other outputs, and get the stored bytes unless they ask.
        bool isForPeople = !run.Arguments.Has("format") && run.Arguments.Text("output") != "json";
        _decoder = new LenientDecoder(isRegistryAsked || isForPeople ? schemas : null, name, formats, Warn);
        _text = new RecordText(schemas, name, formats.Key, formats.Value);
        _mayLackRegistry = schemas is null && formats.Value == PayloadFormat.Auto;
        Formatter = (run.Arguments.Text("format"), run.Arguments.Text("output")) switch
        {
            ({ } format, _) => new TemplateFormatter(format, _decoder),
            (_, "json") => new JsonFormatter(_decoder),
            (_, null or "text") => new ReadableFormatter(run.UsesColor, _decoder) { Topic = isOneOfSeveral ? name : null },
            (_, var other) => throw UsageException.BadValue("output", "text or json", other),
        };
    }

    public RecordFormatter Formatter { get; }

    /// <summary>Whether the search has passed over a record that it cannot decode.</summary>
    public bool IsSearchIncomplete => _firstUnsearched is not null || _hasMatchedUndecoded || _hasSkippedEncoded;

    public void Warn(string text) => _run.Error.WriteLine($"{_prefix} {text}");

    public bool Matches(Selection selection, in Record record, int partition)
    {
        bool matches;
        try
        {
            matches = selection.Matches(record, _text);
        }
        catch (RegistryClientException e)
        {
            throw new ToolException($"the search needs the schema registry. {e.Message}");
        }

        if (_mayLackRegistry && !_lacksRegistry)
        {
            SuggestRegistry(record, isShown: matches && Formatter is ReadableFormatter);
        }

        _hasSkippedEncoded |= !matches && _mayLackRegistry && _text.Value.WasRead && SeemsToNameSchema(record.Value) && record.Value.Length != sizeof(long);

        // The formatter reports the records that are printed.
        if (!matches && _firstUnsearched is null && (ProblemOf(_text.Value) ?? ProblemOf(_text.Key)) is { } problem)
        {
            _firstUnsearched = $"{partition}@{record.Offset}";
            Warn($"the search may miss records that cannot be decoded, such as {_firstUnsearched}. {OutputWriter.Escape(problem)}");
        }

        if (matches && !_hasMatchedUndecoded && selection.MatchedUndecoded(record, _text))
        {
            _hasMatchedUndecoded = true;
            Warn($"the filter cannot exclude records that it cannot decode, such as {partition}@{record.Offset}.");
        }

        return matches;
    }

    /// <summary>Returns the exit code.</summary>
    public int ReportUndecoded()
    {
        if (_decoder.MissingIdAt is { } place)
        {
            Warn($"the value of {place} has no schema id, but others have one. Consumers may fail on it.");
        }

        if (_decoder.Undecoded == 0)
        {
            return (_decoder.MissingIdAt ?? _firstUnsearched) is null ? 0 : _run.LenientExitCode;
        }

        Warn($"{_decoder.Undecoded} key(s) and value(s) were not decoded.");
        return _decoder.RegistryHasFailed ? 1 : _run.LenientExitCode;
    }

    private static string? ProblemOf(PayloadText part) => part.WasRead ? part.Problem : null;

    /// <summary>Registries count from 1, and their ids stay far below 2^24.</summary>
    private static bool SeemsToNameSchema(ReadOnlySpan<byte> bytes) =>
        bytes is [0, 0, _, _, _, _, ..] && BinaryPrimitives.ReadInt32BigEndian(bytes[1..]) > 0;

    private void SuggestRegistry(in Record record, bool isShown)
    {
        bool isInValue = (isShown || _text.Value.WasRead) && SeemsToNameSchema(record.Value);
        _lacksRegistry = isInValue || (_text.Key.WasRead && SeemsToNameSchema(record.Key) && record.Key.Length != sizeof(long));
        if (_lacksRegistry)
        {
            Warn("some records seem to name a schema. With --registry, they are searched and printed as JSON.");
        }
    }
}
