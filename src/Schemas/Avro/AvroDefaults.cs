using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Values;

namespace Compat.Schemas.Avro;

/// <summary>
/// Decides whether a default fits its type. Like Java's Avro, it takes any string for an enum or a fixed, any branch of a union,
/// and members that a record does not have.
/// </summary>
internal sealed class AvroDefaults
{
    // Without this table, records inside unions would take time exponential in the default's depth.
    private readonly Dictionary<JsonValue, Dictionary<AvroType, string?>> _recordMismatches = [];
    private int _steps;

    /// <exception cref="SchemaException">The default of one of the record's fields does not fit.</exception>
    public void Check(AvroType record)
    {
        foreach (AvroField field in record.Fields)
        {
            if (field.Default is not null && Mismatch(field.Type, field.Default, 0) is { } reason)
            {
                string advice = field.Default.Kind == JsonValueKind.Null ? "Make the type a union with \"null\", or change the default." : "Change the default or the type.";
                throw new SchemaException($"Invalid default for {Wording.Field(field.Name, record)}: {reason}. {advice}");
            }
        }
    }

    /// <summary>The position of the first branch that a default fits, or -1.</summary>
    public int BranchOf(AvroType union, JsonValue value) => BranchOf(union, value, 0);

    private int BranchOf(AvroType union, JsonValue value, int depth)
    {
        for (int i = 0; i < union.Branches.Length; i++)
        {
            Step(depth);
            if (union.Branches[i].HasFormOf(value) && Mismatch(union.Branches[i], value, depth) is null)
            {
                return i;
            }
        }

        return -1;
    }

    private string? Mismatch(AvroType type, JsonValue value, int depth)
    {
        Step(depth);
        bool fits = type.Kind switch
        {
            AvroKind.Union => BranchOf(type, value, depth) >= 0,
            AvroKind.Int => value.TryGetLong(out long number) && number == (int)number,
            AvroKind.Long => value.TryGetLong(out _),
            _ => type.HasFormOf(value),
        };
        if (!fits)
        {
            return $"{value} does not fit the type {type}";
        }

        for (int i = 0; type.Kind is AvroKind.Array or AvroKind.Map && i < value.Children.Length; i++)
        {
            if (Mismatch(type.Element, value.Children[i], depth + 1) is { } reason)
            {
                return reason;
            }
        }

        return type.Kind == AvroKind.Record ? RecordMismatch(type, value, depth) : null;
    }

    private string? RecordMismatch(AvroType record, JsonValue value, int depth)
    {
        if (!_recordMismatches.TryGetValue(value, out Dictionary<AvroType, string?>? known))
        {
            _recordMismatches[value] = known = [];
        }

        if (known.TryGetValue(record, out string? reason))
        {
            return reason;
        }

        // An entry of the table takes memory, so it counts for more than a value does.
        _steps += 10;
        known[record] = "the default contains itself and never ends";
        for (int i = 0; reason is null && i < record.Fields.Length; i++)
        {
            AvroField field = record.Fields[i];
            reason = (value[field.Name] ?? field.Default) is { } member
                ? Mismatch(field.Type, member, depth + 1)
                : $"the {Wording.Field(field.Name, record)} is missing";
        }

        return known[record] = reason;
    }

    private void Step(int depth)
    {
        if (depth > SchemaLimits.MaxDepth)
        {
            throw new SchemaException($"A default, with the defaults of the fields that it leaves out, is nested deeper than the limit of {SchemaLimits.MaxDepth} levels.");
        }

        if (++_steps > AvroLimits.MaxSteps)
        {
            throw new SchemaException($"Checking the defaults takes more than the limit of {AvroLimits.MaxSteps} steps. Use smaller defaults.");
        }
    }
}
