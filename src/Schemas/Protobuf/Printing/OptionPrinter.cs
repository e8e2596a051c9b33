using Compat.Schemas.Protobuf.Model;
using Compat.Schemas.Protobuf.Syntax;

namespace Compat.Schemas.Protobuf.Printing;

/// <summary>Prints options in the layout of Confluent's registry.</summary>
internal static class OptionPrinter
{
    /// <summary>Prints <c>name = value</c>.</summary>
    public static IndentedText AddOption(this IndentedText text, ProtoOption option)
    {
        _ = option.IsCustom ? text.Add("(").Add(option.Name).Add(")") : text.Add(option.Name);
        return option.Kind switch
        {
            OptionKind.Path => text.Add(".").AddOption(option.Items[0]),
            OptionKind.List when option.Items is [var only] => text.Add(" = [").AddValue(only).Add("]"),
            _ => text.Add(" = ").AddValue(option),
        };
    }

    /// <summary>Prints the options of a field, an enum value or a range, in brackets.</summary>
    public static IndentedText AddOptionList(this IndentedText text, IReadOnlyList<ProtoOption> options) => options switch
    {
        [] => text,
        [var only] => text.Add(" [").AddOption(only).Add("]"),
        _ => Lines(text, " [", options, "]", static (text, option) => text.AddOption(option)),
    };

    public static IndentedText AddValue(this IndentedText text, ProtoOption value) => value.Kind switch
    {
        OptionKind.String => text.AddQuoted(value.Text),
        OptionKind.Message => Lines(text, "{", value.Items, "}", static (text, member) => text.Add(member.Name).Add(": ").AddValue(member)),
        OptionKind.List => Lines(text, "[", value.Items, "]", static (text, item) => text.AddValue(item)),
        _ => text.Add(value.Text),
    };

    public static IndentedText AddQuoted(this IndentedText text, string content) => text.Add("\"").Add(Literals.Escape(content)).Add("\"");

    private static IndentedText Lines(IndentedText text, string open, IReadOnlyList<ProtoOption> items, string close, Action<IndentedText, ProtoOption> print)
    {
        text.End(open);
        text.Level++;
        for (int i = 0; i < items.Count; i++)
        {
            print(text, items[i]);
            text.End(i < items.Count - 1 ? "," : "");
        }

        text.Level--;
        return text.Add(close);
    }
}
