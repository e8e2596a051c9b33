using Compat.Schemas.Protobuf.Model;

namespace Compat.Schemas.Protobuf.Printing;

/// <summary>Brings the different notations of the same options into one form.</summary>
internal static class NormalOptions
{
    /// <summary>Qualifies and sorts the names, and merges the assignments to one custom option.</summary>
    public static List<ProtoOption> Of(IReadOnlyList<ProtoOption> options, Scope scope)
    {
        var qualified = new List<ProtoOption>();
        foreach (var option in options)
        {
            qualified.Add(option.IsCustom && scope.FindExtension(option.Name) is { } extension ? option.Named(extension.FullName).WithoutPath() : option);
        }

        var normal = new List<ProtoOption>();
        foreach (var group in ProtoOption.ByName(Element.SortedList(qualified)))
        {
            var extension = group[0].IsCustom ? scope.FindExtension("." + group[0].Name) : null;
            foreach (var option in extension is { IsRepeated: false } ? [Merge(group, extension)] : group)
            {
                normal.Add(Normalize(option, scope, isNested: false));
            }
        }

        return normal;
    }

    /// <summary>The one value of a field that is assigned several times.</summary>
    /// <param name="values">The assignments, in order.</param>
    /// <param name="field">The declaration. An unknown field counts as repeated.</param>
    public static ProtoOption Merge(List<ProtoOption> values, Field? field)
    {
        var last = values[^1];
        if (values.Count == 1)
        {
            return last;
        }

        var items = new List<ProtoOption>();
        if (field == null || field.IsRepeated)
        {
            var seen = new HashSet<string>();
            foreach (var value in values)
            {
                foreach (var item in value.Values)
                {
                    if (seen.Add(new IndentedText().AddValue(item).ToString()))
                    {
                        items.Add(item);
                    }
                }
            }

            return new ProtoOption { Name = last.Name, Kind = OptionKind.List, Items = items };
        }

        if (last.Kind != OptionKind.Message)
        {
            return last;
        }

        var members = new List<ProtoOption>();
        foreach (var value in values)
        {
            if (value.Kind == OptionKind.Message)
            {
                members.AddRange(value.Items);
            }
        }

        foreach (var group in ProtoOption.ByName(members))
        {
            items.Add(Merge(group, (field.Type as Message)?.Index.Find(group[0].Name)));
        }

        return new ProtoOption { Name = last.Name, IsCustom = last.IsCustom, Kind = OptionKind.Message, Items = items };
    }

    private static ProtoOption Normalize(ProtoOption value, Scope scope, bool isNested)
    {
        if (isNested && value is { Kind: OptionKind.List, Items: [var only] })
        {
            return Normalize(only, scope, isNested).Named(value.Name);
        }

        var items = new List<ProtoOption>();
        foreach (var item in value.Items)
        {
            if (value.Kind != OptionKind.Message)
            {
                items.Add(Normalize(item, scope, isNested: value.Kind == OptionKind.List));
            }
            else if (item is not { Kind: OptionKind.List, Items: [] })
            {
                var extension = item.Name.StartsWith('[') ? scope.FindExtension(item.Name[1..^1]) : null;
                items.Add(Normalize(item, scope, isNested: true).Named(extension == null ? item.Name : $"[{extension.FullName}]"));
            }
        }

        return new ProtoOption
        {
            Name = value.Name,
            IsCustom = value.IsCustom,
            Kind = value.Kind,
            Text = value.Kind == OptionKind.Number ? NormalNumber.Of(value.Text) : value.Text,
            Items = value.Kind == OptionKind.Message ? Element.SortedList(items) : items,
        };
    }
}
