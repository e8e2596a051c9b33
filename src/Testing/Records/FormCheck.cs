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
/// also one whose other parts differ. It never changes what matches. The assertion's <see cref="FormBudget"/> pays for each parse,
/// schema and place that the comparison does not need.
/// </summary>
internal sealed class FormCheck
{
    // A parse also takes one step for each byte.
    private const int StepsOfParse = 100;

    private readonly PayloadPattern _pattern;
    private readonly Form _form;
    private readonly PatternPlace _whole;
    private readonly HashSet<(ParsedSchema Schema, string? Message)> _schemas = [];

    public FormCheck(PayloadPattern pattern)
    {
        _pattern = pattern;
        JsonValue? json = pattern.Kind == PatternKind.Json || Forms.LooksLikeJson(pattern.Bytes) ? pattern.ParseJson() : null;
        _form = pattern.IsBinary ? Form.Binary : Forms.OfWhole(json);
        _whole = new PatternPlace(json);

        // A test forbids an empty part beside any other form.
        if (pattern.Bytes.IsEmpty)
        {
            _whole.Settle();
        }
    }

    public Form Form => _form;

    /// <summary>The first part of the pattern that the records have only in another form.</summary>
    public Mismatch? Doubt => _whole.FindDoubt();

    public void Note(StoredPart? stored, FormBudget budget)
    {
        if (stored is null || stored.Bytes.IsEmpty || stored.Bytes.SequenceEqual("null"u8) || _whole.IsSettled())
        {
            return;
        }

        if (_pattern is { ViewKey: int or long, Kind: PatternKind.Bytes } && stored.Decoded is not null)
        {
            _whole.Evidence.NoteOther(Mismatch.OfNumberWithSchema(stored));
            return;
        }

        SchemaValue? decoded = _pattern.Kind == PatternKind.Bytes || _form == Form.Binary ? null : stored.Decoded;
        if (decoded?.Schema is AvroSchema or ProtobufSchema)
        {
            NoteSchema(stored, decoded, budget);
        }
        else if (decoded is not null || Forms.LooksLikeJson(stored.Bytes))
        {
            NoteJson(stored, isDecoded: decoded is not null, budget);
        }
        else
        {
            NoteWhole(stored, FormOfBytes(stored));
        }
    }

    private static Form FormOfBytes(StoredPart stored) => RecordLineWriter.IsText(stored.Bytes) ? Form.Text : Form.Binary;

    private void NoteSchema(StoredPart stored, SchemaValue decoded, FormBudget budget)
    {
        if (!_schemas.Add((decoded.Schema, decoded.MessageName)))
        {
            return;
        }

        // The schema applies to a copy too.
        if (_pattern.FindMisfit(decoded, budget) is { } misfit)
        {
            _whole.Evidence.NoteOther(Mismatch.OfSchema(stored, _pattern, misfit));
        }
        else
        {
            _whole.Settle();
        }
    }

    private void NoteJson(StoredPart stored, bool isDecoded, FormBudget budget)
    {
        if (!stored.IsParsed && !budget.TrySpend(StepsOfParse + (long)(stored.Decoded?.Logical.Length ?? stored.Bytes.Length)))
        {
            return;
        }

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
            NoteChildren(stored, _whole, json, budget);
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
            _whole.Evidence.NoteOther(_pattern.ViewKey is null ? Mismatch.OfWhole(stored, _form, actual) : Mismatch.OfViewKey(stored, _form, actual));
        }
    }

    // The loops follow the record, so that a large pattern does not multiply the cost of its parse.
    private void NoteChildren(StoredPart stored, PatternPlace parent, JsonValue actual, FormBudget budget)
    {
        PatternPlace[] children = parent.OpenChildren(budget);
        if (children.Length == 0)
        {
            return;
        }

        if (actual.IsObject)
        {
            NoteMembers(stored, parent, actual, budget);
            return;
        }

        foreach ((PatternPlace place, JsonValue item) in children.Zip(actual.Children))
        {
            NoteMember(stored, place, item, budget);
        }
    }

    private void NoteMembers(StoredPart stored, PatternPlace parent, JsonValue actual, FormBudget budget)
    {
        foreach (JsonValue member in actual.Children)
        {
            foreach (PatternPlace place in parent.MembersLike(member.Name))
            {
                JsonValue wanted = place.Wanted!;
                if (wanted.Name == member.Name)
                {
                    NoteMember(stored, place, member, budget);
                }
                else if (member.Kind != JsonValueKind.Null && actual[wanted.Name] is null && place.Evidence.Needs(stored))
                {
                    place.Evidence.NoteOther(Mismatch.OfMemberName(stored, wanted, member));
                }
            }
        }
    }

    private void NoteMember(StoredPart stored, PatternPlace place, JsonValue actual, FormBudget budget)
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
            NoteChildren(stored, place, actual, budget);
        }
        else if (place.Evidence.Needs(stored))
        {
            place.Evidence.NoteOther(Mismatch.OfMember(stored, wanted, actual));
        }
    }
}
