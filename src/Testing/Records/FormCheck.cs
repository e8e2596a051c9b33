using System.Text.Json;
using Compat.Operations.Records;
using Compat.Schemas.Avro;
using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf;
using Compat.Schemas.Serdes;
using Compat.Schemas.Values;

namespace Compat.Testing.Records;

/// <summary>
/// Applies the rule of <see cref="FormEvidence"/> to a key, value or header of a pattern, and to each of its members. It sees every record,
/// also one whose other parts differ. It never changes what matches.
/// </summary>
internal sealed class FormCheck
{
    // Beyond this number, it examines only the JSON that the comparison has parsed, so that a large topic costs no more time.
    private const int MaxParses = 1000;
    private const int MaxSchemas = 1000;

    private readonly PayloadPattern _pattern;
    private readonly Form _form;
    private readonly Place _whole;
    private readonly HashSet<(ParsedSchema Schema, string? Message)> _schemas = [];
    private int _parses;

    public FormCheck(PayloadPattern pattern)
    {
        _pattern = pattern;
        JsonValue? json = pattern.Kind == PatternKind.Json || Forms.LooksLikeJson(pattern.Bytes) ? ValuePattern.TryParse(pattern.Bytes) : null;
        _form = pattern.IsBinary ? Form.Binary : Forms.OfWhole(json);
        _whole = new Place(json);

        // A test forbids an empty part beside any other form.
        if (pattern.Bytes.IsEmpty)
        {
            _whole.Settle();
        }
    }

    public Form Form => _form;

    /// <summary>The first part of the pattern that the records have only in another form.</summary>
    public Mismatch? Doubt => _whole.FindDoubt();

    public void Note(StoredPart? stored)
    {
        if (stored is null || stored.Bytes.IsEmpty || stored.Bytes.SequenceEqual("null"u8) || _whole.IsSettled)
        {
            return;
        }

        SchemaValue? decoded = _pattern.Kind == PatternKind.Bytes || _form == Form.Binary ? null : stored.Decoded;
        if (decoded?.Schema is AvroSchema or ProtobufSchema)
        {
            NoteSchema(stored, decoded);
        }
        else if (decoded is not null || Forms.LooksLikeJson(stored.Bytes))
        {
            NoteJson(stored, isDecoded: decoded is not null);
        }
        else
        {
            NoteWhole(stored, FormOfBytes(stored));
        }
    }

    private static Form FormOfBytes(StoredPart stored) => RecordLineWriter.IsText(stored.Bytes) ? Form.Text : Form.Binary;

    private void NoteSchema(StoredPart stored, SchemaValue decoded)
    {
        if (_schemas.Count == MaxSchemas || !_schemas.Add((decoded.Schema, decoded.MessageName)))
        {
            return;
        }

        // The schema applies to a copy too.
        if (_pattern.FindMisfit(decoded) is { } misfit)
        {
            _whole.Evidence.NoteOther(Mismatch.OfSchema(stored, _pattern, misfit));
        }
        else
        {
            _whole.Settle();
        }
    }

    private void NoteJson(StoredPart stored, bool isDecoded)
    {
        if (!stored.IsParsed && _parses == MaxParses)
        {
            return;
        }

        _parses += stored.IsParsed ? 0 : 1;
        if (stored.Json is not { } json)
        {
            NoteWhole(stored, FormOfBytes(stored));
            return;
        }

        if (json.Kind == JsonValueKind.Null)
        {
            return;
        }

        // With a schema, text also stands for the JSON string with that text.
        Form actual = isDecoded && json.IsString && _pattern.Kind == PatternKind.Text ? _form : Forms.OfWhole(json);
        NoteWhole(stored, actual);
        if (actual == _form)
        {
            NoteChildren(stored, _whole, json);
        }
    }

    private void NoteWhole(StoredPart stored, Form actual)
    {
        if (actual == _form || (actual == Form.Binary && _pattern.MayBeNumberIn(stored.Bytes)))
        {
            _whole.Evidence.NoteFit(stored);
        }
        else if (_whole.Evidence.Needs(stored))
        {
            _whole.Evidence.NoteOther(Mismatch.OfWhole(stored, _form, actual));
        }
    }

    private void NoteChildren(StoredPart stored, Place parent, JsonValue actual)
    {
        for (int index = 0; index < parent.Children.Length; index++)
        {
            Place child = parent.Children[index];
            JsonValue wanted = child.Wanted!;
            JsonValue? found = actual.IsObject ? actual[wanted.Name] : actual.Children.ElementAtOrDefault(index);
            if (found is not null)
            {
                NoteMember(stored, child, found);
            }
            else if (actual.IsObject && !child.Evidence.HasFit && FindAlike(actual, wanted.Name) is { } alike && child.Evidence.Needs(stored))
            {
                child.Evidence.NoteOther(Mismatch.OfMemberName(stored, wanted, alike));
            }
        }
    }

    private void NoteMember(StoredPart stored, Place place, JsonValue actual)
    {
        JsonValue wanted = place.Wanted!;
        if (actual.Kind == JsonValueKind.Null)
        {
            return;
        }

        // A test forbids null beside any type.
        bool isInstant = _pattern.ComparesInstants && actual.Number is not null && ValuePattern.IsInstant(wanted.Text);
        if (wanted.Kind == JsonValueKind.Null || isInstant || Forms.OfMember(actual) == Forms.OfMember(wanted))
        {
            place.Evidence.NoteFit(stored);
            NoteChildren(stored, place, actual);
        }
        else if (place.Evidence.Needs(stored))
        {
            place.Evidence.NoteOther(Mismatch.OfMember(stored, wanted, actual));
        }
    }

    private static JsonValue? FindAlike(JsonValue parent, string name)
    {
        foreach (JsonValue member in parent.Children)
        {
            if (member.Kind != JsonValueKind.Null && Forms.AreAlike(member.Name, name))
            {
                return member;
            }
        }

        return null;
    }

    /// <summary>The whole pattern, or one of its members or items.</summary>
    /// <param name="wanted">Its JSON; null for a whole pattern that is not JSON.</param>
    private sealed class Place(JsonValue? wanted)
    {
        public JsonValue? Wanted => wanted;

        public FormEvidence Evidence { get; } = new();

        public Place[] Children { get; } = Array.ConvertAll(wanted?.Children ?? [], child => new Place(child));

        /// <summary>Whether no further record can raise a doubt.</summary>
        public bool IsSettled => Evidence.HasFit && Array.TrueForAll(Children, child => child.IsSettled);

        public void Settle()
        {
            Evidence.NoteFit(null);
            Array.ForEach(Children, child => child.Settle());
        }

        public Mismatch? FindDoubt() => Evidence.Doubt ?? Children.Select(child => child.FindDoubt()).FirstOrDefault(doubt => doubt is not null);
    }
}
