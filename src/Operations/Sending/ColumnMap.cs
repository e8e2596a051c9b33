using Compat.Operations.Records;

namespace Compat.Operations.Sending;

/// <summary>A member of the object that a row becomes.</summary>
/// <param name="Name">The member's name.</param>
/// <param name="Column">Its column, or the first column of a nested object.</param>
/// <param name="Field">Null if the schema does not declare it.</param>
/// <param name="Nested">The members that dotted columns fill.</param>
internal sealed record RowMember(string Name, int Column, SchemaField? Field = null, ColumnMap? Nested = null);

/// <summary>Matches CSV columns to the fields of one object. A column such as <c>customer.id</c> fills a nested field.</summary>
internal sealed class ColumnMap
{
    private const int MaxDepth = 32;

    // From exact to loose agreement.
    private static readonly (Func<SchemaField, string[]> NamesOf, Func<string, string> Normalize)[] Agreements =
    [
        (field => [field.Name], name => name),
        (field => field.Aliases, name => name),
        (field => [field.Name, .. field.Aliases], CsvRow.LooseName),
    ];

    private readonly List<RowMember> _freeColumns;
    private readonly List<SchemaField> _freeFields;
    private readonly HashSet<int> _filledColumns = [];
    private readonly HashSet<SchemaField> _filledFields = [];

    public ColumnMap(SchemaField[] fields, bool isOpen, IEnumerable<RowMember> columns, int keyColumn, int depth = 0)
    {
        _freeColumns = [.. columns];
        _freeFields = [.. fields];
        MatchWhole();
        if (depth < MaxDepth)
        {
            MatchDotted(keyColumn, depth);
        }

        if (isOpen)
        {
            Members.AddRange(_freeColumns);
        }
        else
        {
            Dropped.AddRange(_freeColumns.Select(column => (column.Column, _freeFields.FirstOrDefault()?.Name)));
        }

        Members.Sort((left, right) => left.Column.CompareTo(right.Column));
    }

    /// <summary>In the order of their columns.</summary>
    public List<RowMember> Members { get; } = [];

    /// <summary>The columns without a field at any depth, each with a field of the same object that has no column.</summary>
    public List<(int Column, string? Unfilled)> Dropped { get; } = [];

    public bool IsEmptyIn(CsvRow row) =>
        Members.TrueForAll(member => member.Nested?.IsEmptyIn(row) ?? row.Cells[member.Column] is null or []);

    private void MatchDotted(int keyColumn, int depth)
    {
        // Each prefix is matched alone, because the columns of one object may spell it differently.
        ILookup<string, SchemaField>[] indexes = Array.ConvertAll(Agreements, IndexFreeFields);
        ILookup<SchemaField, RowMember> groups = _freeColumns
            .Where(column => column.Name.Contains('.'))
            .GroupBy(column => column.Name.Split('.', 2)[0])
            .SelectMany(group => FieldsFor(group.Key).Take(1).SelectMany(field => group.Select(column => (Field: field, Column: column))))
            .ToLookup(pair => pair.Field, pair => pair.Column);
        foreach (SchemaField field in groups.Select(group => group.Key))
        {
            // A key column need not be part of the value, so it creates no optional object by itself.
            List<RowMember> columns = [.. groups[field]];
            bool isOnlyKey = columns is [var only] && only.Column == keyColumn && !field.IsRequired;
            if (isOnlyKey || field.Nested?.Invoke() is not [_, ..] fields)
            {
                continue;
            }

            IEnumerable<RowMember> inner = columns.Select(column => column with { Name = column.Name.Split('.', 2)[1] });
            var nested = new ColumnMap(fields, field.IsOpen, inner, keyColumn, depth + 1);
            Fill(field, columns, nested);
            Dropped.AddRange(nested.Dropped.Select(each => (each.Column, each.Unfilled is null ? null : $"{field.Name}.{each.Unfilled}")));
        }

        RemoveFilled();

        IEnumerable<SchemaField> FieldsFor(string prefix) =>
            Agreements.Select((agreement, level) => OnlyOf(indexes[level][agreement.Normalize(prefix)])).OfType<SchemaField>();
    }

    /// <summary>Pairs whole names with fields. A name or field with several candidates stays free.</summary>
    private void MatchWhole()
    {
        foreach ((Func<SchemaField, string[]> NamesOf, Func<string, string> Normalize) agreement in Agreements)
        {
            ILookup<string, SchemaField> index = IndexFreeFields(agreement);
            foreach (IGrouping<string, RowMember> similar in _freeColumns.ToLookup(column => agreement.Normalize(column.Name)))
            {
                if (OnlyOf(similar) is { } column && OnlyOf(index[similar.Key]) is { } field && !_filledFields.Contains(field))
                {
                    Fill(field, [column], nested: null);
                }
            }

            RemoveFilled();
        }
    }

    private ILookup<string, SchemaField> IndexFreeFields((Func<SchemaField, string[]> NamesOf, Func<string, string> Normalize) agreement) =>
        _freeFields
            .SelectMany(field => agreement.NamesOf(field).Select(agreement.Normalize).Distinct(), (field, name) => (Field: field, Name: name))
            .ToLookup(entry => entry.Name, entry => entry.Field);

    private static TItem? OnlyOf<TItem>(IEnumerable<TItem> items)
        where TItem : class => items.Take(2).ToList() is [var only] ? only : null;

    private void Fill(SchemaField field, List<RowMember> columns, ColumnMap? nested)
    {
        Members.Add(new RowMember(field.Name, columns[0].Column, field, nested));
        _filledFields.Add(field);
        _filledColumns.UnionWith(columns.Select(column => column.Column));
    }

    private void RemoveFilled()
    {
        _freeFields.RemoveAll(_filledFields.Contains);
        _freeColumns.RemoveAll(column => _filledColumns.Contains(column.Column));
    }
}
