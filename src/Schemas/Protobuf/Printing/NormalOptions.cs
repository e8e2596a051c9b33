using Compat.Schemas.Protobuf.Model;

namespace Compat.Schemas.Protobuf.Printing;

/// <summary>Brings the different notations of the same options into one form.</summary>
internal static class NormalOptions
{
    /// <summary>Qualifies and sorts the names, and merges the assignments to one custom option.</summary>
    public static List<Option> Of(IReadOnlyList<Option> options, Scope scope)
    {
        var qualified = new List<Option>();
        foreach (var option in options)
        {
            qualified.Add(option.IsCustom && scope.FindExtension(option.Name) is { } extension ? option.Named(extension.FullName).WithoutPath() : option);
        }

        var normal = new List<Option>();
        foreach (var group in Option.ByName(Sorted(qualified)))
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
    public static Option Merge(List<Option> values, Field? field)
    {
        var last = values[^1];
        if (values.Count == 1)
        {
            return last;
        }

        var items = new List<Option>();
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

            return new Option { Name = last.Name, Kind = OptionKind.List, Items = items };
        }

        if (last.Kind != OptionKind.Message)
        {
            return last;
        }

        var members = new List<Option>();
        foreach (var value in values)
        {
            if (value.Kind == OptionKind.Message)
            {
                members.AddRange(value.Items);
            }
        }

        foreach (var group in Option.ByName(members))
        {
            items.Add(Merge(group, (field.Type as Message)?.Index.Find(group[0].Name)));
        }

        return new Option { Name = last.Name, IsCustom = last.IsCustom, Kind = OptionKind.Message, Items = items };
    }

    private static Option Normalize(Option value, Scope scope, bool isNested)
    {
        if (isNested && value is { Kind: OptionKind.List, Items: [var only] })
        {
            return Normalize(only, scope, isNested).Named(value.Name);
        }

        var items = new List<Option>();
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

        return new Option
        {
            Name = value.Name,
            IsCustom = value.IsCustom,
            Kind = value.Kind,
            Text = value.Kind == OptionKind.Number ? NormalNumber.Of(value.Text) : value.Text,
            Items = value.Kind == OptionKind.Message ? Sorted(items) : items,
        };
    }

    private static List<Option> Sorted(List<Option> options)
    {
        var sorted = new List<Option>(options.Count);
        foreach (Option option in Element.Sorted(options))
        {
            sorted.Add(option);
        }

        return sorted;
    }
}
