using Compat.Schemas.Protobuf.Model;

namespace Compat.Schemas.Protobuf.Syntax;

/// <summary>Parses options. Their names and values are not checked, because their declarations are often not registered.</summary>
internal static class OptionParser
{
    /// <summary>Parses an <c>option</c> statement if one is next.</summary>
    public static bool TakeOption(this Scanner scanner, Element owner)
    {
        if (!scanner.Take("option", unlessBefore: '='))
        {
            return false;
        }

        owner.Add(Assignment(scanner));
        scanner.Expect(';');
        return true;
    }

    /// <summary>Parses options in brackets if they are next.</summary>
    public static void TakeOptionList(this Scanner scanner, Element owner)
    {
        if (!scanner.Take('['))
        {
            return;
        }

        do
        {
            var option = Assignment(scanner);
            if (owner is not Field field || option.IsCustom || option.Name is not ("default" or "json_name"))
            {
                owner.Add(option);
            }
            else if (option.Kind > OptionKind.Number)
            {
                throw scanner.Error($"The option {option.Name} takes a single value");
            }
            else if (option.Name == "default")
            {
                field.Default = option.Text;
            }
            else
            {
                field.DeclaredJsonName = option.Text;
            }
        }
        while (scanner.Take(','));
        scanner.Expect(']');
    }

    private static ProtoOption Assignment(Scanner scanner)
    {
        bool isCustom = scanner.Take('(');
        string name = isCustom ? scanner.DottedName("an option name") : scanner.Name("an option name");
        if (isCustom)
        {
            scanner.Expect(')');
        }

        ProtoOption option;
        if (scanner.Take('.'))
        {
            scanner.Enter();
            option = new ProtoOption { Kind = OptionKind.Path, Items = new[] { Assignment(scanner) } };
            scanner.Leave();
        }
        else
        {
            scanner.Expect('=');
            option = Value(scanner);
        }

        option.Name = name;
        option.IsCustom = isCustom;
        return option;
    }

    private static ProtoOption Value(Scanner scanner)
    {
        if (scanner.Next is '"' or '\'')
        {
            return new ProtoOption { Kind = OptionKind.String, Text = scanner.Quoted("a string") };
        }

        if (scanner.Next is not ('{' or '<' or '['))
        {
            string word = scanner.Word("a value");
            return new ProtoOption { Kind = char.IsAsciiDigit(word[0]) || word[0] == '-' ? OptionKind.Number : OptionKind.Word, Text = word };
        }

        scanner.Enter();
        var value = scanner.Take('[') ? List(scanner) : Members(scanner, scanner.Take('{') || !scanner.Take('<') ? '}' : '>');
        scanner.Leave();
        return value;
    }

    private static ProtoOption List(Scanner scanner)
    {
        var items = new List<ProtoOption>();
        while (!scanner.Take(']'))
        {
            items.Add(Value(scanner));
            if (!scanner.Take(',') && scanner.Next != ']')
            {
                throw scanner.Expected("',' or ']'");
            }
        }

        return new ProtoOption { Kind = OptionKind.List, Items = items };
    }

    private static ProtoOption Members(Scanner scanner, char end)
    {
        var written = new List<ProtoOption>();
        while (!scanner.Take(end))
        {
            string name = MemberName(scanner);
            if (!scanner.Take(':') && scanner.Next is not ('{' or '<' or '['))
            {
                throw scanner.Expected("':'");
            }

            written.Add(Value(scanner));
            written[^1].Name = name;
            _ = scanner.Take(',') || scanner.Take(';');
        }

        // A member that is written several times is a list.
        var members = new List<ProtoOption>();
        foreach (var group in ProtoOption.ByName(written))
        {
            var items = new List<ProtoOption>();
            foreach (var value in group)
            {
                items.AddRange(value.Values);
            }

            members.Add(group.Count == 1 ? group[0] : new ProtoOption { Name = group[0].Name, Kind = OptionKind.List, Items = items });
        }

        return new ProtoOption { Kind = OptionKind.Message, Items = members };
    }

    private static string MemberName(Scanner scanner)
    {
        if (!scanner.Take('['))
        {
            return scanner.DottedName("a field name");
        }

        string name = scanner.DottedName("an extension name");
        name = scanner.Take('/') ? $"{name}/{scanner.DottedName("a type name")}" : name;
        scanner.Expect(']');
        return $"[{name}]";
    }
}
