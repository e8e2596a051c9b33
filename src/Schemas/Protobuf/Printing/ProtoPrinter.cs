using Compat.Schemas.Protobuf.Model;
using Compat.Schemas.Protobuf.Syntax;

namespace Compat.Schemas.Protobuf.Printing;

internal enum TextForm : byte
{
    Stored,
    Normalized,

    /// <summary>The format <c>ignore_extensions</c>: no extensions, and no custom options but Confluent's.</summary>
    WithoutExtensions,
}

/// <summary>Prints a file. The text identifies the schema, so every space and line break matches Confluent's registry.</summary>
internal sealed class ProtoPrinter
{
    private readonly IndentedText _out = new();
    private readonly TextForm _form;
    private Scope _scope;

    private ProtoPrinter(TextForm form, Scope scope)
    {
        _form = form;
        _scope = scope;
    }

    private bool IsNormal => _form == TextForm.Normalized;

    /// <summary>Prints a file. Only the normalized form needs a linked file.</summary>
    public static string Print(ProtoFile file, TextForm form) => new ProtoPrinter(form, file.Scope).PrintFile(file);

    private string PrintFile(ProtoFile file)
    {
        if (file.Syntax != null && (file.IsProto3 || !IsNormal))
        {
            _out.Add("syntax = \"").Add(file.Syntax).End("\";");
        }

        if (file.Package != "")
        {
            _out.Add("package ").Add(file.Package).End(";");
        }

        Section(file.Imports.Count + file.PublicImports.Count);
        PrintImports("import ", file.Imports);
        PrintImports("import public ", file.PublicImports);
        PrintOptions(file);
        PrintTypes(file);
        PrintExtends(file);
        Section(file.Services.Count);
        foreach (var service in file.Services)
        {
            PrintService(service);
        }

        return _out.ToString();
    }

    private void PrintImports(string keyword, List<Element> imports)
    {
        string? previous = null;
        foreach (var import in Ordered(imports))
        {
            if (!IsNormal || import.Name != previous)
            {
                _out.Add(keyword).AddQuoted(previous = import.Name).End(";");
            }
        }
    }

    // Messages keep their order in every form, because records refer to them by position.
    private void PrintTypes(Container container)
    {
        var messages = IsNormal ? container.Messages.FindAll(static message => !message.IsMapEntry) : container.Messages;
        Section(messages.Count + container.Enums.Count);
        foreach (var message in messages)
        {
            _out.Add("message ").Add(message.Name);
            PrintBody(message);
        }

        foreach (var type in container.Enums)
        {
            _scope = type.Scope;
            Open("enum ", type.Name);
            Section(type.Reserved.Count + type.Options.Count + type.Values.Count);
            PrintRanges("reserved ", type.Reserved);
            PrintOptionLines(OptionsOf(type.Options));
            foreach (var value in Ordered(type.Values))
            {
                _out.Add(value.Name).Add(" = ").Add(value.Number).AddOptionList(OptionsOf(value.Options)).End(";");
            }

            Close();
            _scope = container.Scope;
        }
    }

    private void PrintBody(Message message)
    {
        var outer = _scope;
        _scope = message.Scope;
        Open("", "");
        Section(message.Reserved.Count);
        PrintRanges("reserved ", message.Reserved);
        PrintOptions(message);
        PrintFields(message.Fields, groups: false);
        Section(message.Oneofs.Count);
        foreach (var oneof in IsNormal ? Normalization.Oneofs(message) : message.Oneofs)
        {
            PrintBlock("oneof ", oneof);
        }

        PrintFields(message.Fields, groups: true);
        if (_form != TextForm.WithoutExtensions)
        {
            Section(message.ExtensionRanges.Count);
            PrintRanges("extensions ", message.ExtensionRanges);
        }

        PrintExtends(message);
        PrintTypes(message);
        Close();
        _scope = outer;
    }

    private void PrintExtends(Container container)
    {
        if (_form != TextForm.WithoutExtensions)
        {
            Section(container.Extends.Count);
            foreach (var extend in IsNormal ? Normalization.Extends(container) : container.Extends)
            {
                PrintBlock("extend ", extend);
            }
        }
    }

    private void PrintBlock(string keyword, FieldBlock block)
    {
        Open(keyword, block.Name);
        PrintOptions(block);
        PrintFields(block.Fields, groups: false);
        PrintFields(block.Fields, groups: true);
        Close();
    }

    private void PrintFields(List<Field> fields, bool groups)
    {
        int printed = 0;
        foreach (Field field in Ordered(fields))
        {
            if ((field.Kind == FieldKind.Group) == groups)
            {
                Section(printed++ == 0 ? 1 : 0);
                PrintField(field);
            }
        }
    }

    private void PrintField(Field field)
    {
        var group = field.Kind == FieldKind.Group ? field.Type as Message : null;
        if (field.MapEntry is { } entry && (field.IsWrittenAsMap || IsNormal))
        {
            _out.Add("map<").Add(entry.Key.TypeName).Add(", ").Add(TypeOf(entry.Value)).Add(">");
        }
        else
        {
            _out.Add(field.Label.Keyword()).Add(field.Label == Label.None ? "" : " ").Add(group != null ? "group" : TypeOf(field));
        }

        var options = field.Default == null && field.DeclaredJsonName == null ? field.Options : WithPseudoOptions(field);
        _out.Add(" ").Add(group?.Name ?? field.Name).Add(" = ").Add(field.Number).AddOptionList(OptionsOf(options));
        if (group != null)
        {
            PrintBody(group);
        }
        else
        {
            _out.End(";");
        }
    }

    private static List<ProtoOption> WithPseudoOptions(Field field)
    {
        List<ProtoOption> options = [.. field.Options];
        if (field.Default is { } value)
        {
            // Confluent's registry quotes only the default of a string. Other defaults get quotes here if they could not be read without.
            var kind = field.Kind == FieldKind.String || !Literals.IsWord(value) ? OptionKind.String
                : field.Kind is FieldKind.Bytes or FieldKind.Bool || field.Kind.Keyword() == null ? OptionKind.Word
                : OptionKind.Number;
            options.Add(new ProtoOption { Name = "default", Kind = kind, Text = value });
        }

        if (field.DeclaredJsonName != null)
        {
            options.Add(new ProtoOption { Name = "json_name", Kind = OptionKind.String, Text = field.DeclaredJsonName });
        }

        return options;
    }

    private void PrintRanges(string keyword, List<RangeList> lists)
    {
        foreach (var list in IsNormal ? Normalization.Ranges(lists, _scope) : lists)
        {
            string separator = keyword;
            foreach (var range in list.Ranges)
            {
                _ = range.IsName ? _out.Add(separator).AddQuoted(range.Name) : _out.Add(separator).Add(range.Number);
                if (range.To is { } last && !(IsNormal && last == range.Number))
                {
                    _ = last >= (range.Number > Field.MaxNumber ? int.MaxValue : Field.MaxNumber) ? _out.Add(" to max") : _out.Add(" to ").Add(last);
                }

                separator = ", ";
            }

            _out.AddOptionList(IsNormal ? list.Options : OptionsOf(list.Options)).End(";");
        }
    }

    private void PrintService(Service service)
    {
        Open("service ", service.Name);
        PrintOptions(service);
        Section(service.Methods.Count);
        foreach (var method in service.Methods)
        {
            _out.Add("rpc ").Add(method.Name).Add(method.Request.IsRepeated ? " (stream " : " (").Add(TypeOf(method.Request))
                .Add(method.Response.IsRepeated ? ") returns (stream " : ") returns (").Add(TypeOf(method.Response)).Add(")");
            if (OptionsOf(method.Options) is { Count: > 0 } options)
            {
                _out.End(" {");
                _out.Level++;
                PrintOptionLines(options);
                _out.Level--;
                _out.Add("}");
            }

            _out.End(";");
        }

        Close();
    }

    private void PrintOptions(Element element)
    {
        var options = OptionsOf(element.Options);
        Section(options.Count);
        PrintOptionLines(options);
    }

    private void PrintOptionLines(IReadOnlyList<ProtoOption> options)
    {
        foreach (var option in options)
        {
            _out.Add("option ").AddOption(option).End(";");
        }
    }

    private IReadOnlyList<ProtoOption> OptionsOf(IReadOnlyList<ProtoOption> options) => options.Count == 0 || _form == TextForm.Stored ? options
        : IsNormal ? NormalOptions.Of(options, _scope)
        : new List<ProtoOption>(options).FindAll(static option => !option.IsCustom || option.Name.StartsWith("confluent.", StringComparison.Ordinal));

    private string TypeOf(Field field) => IsNormal ? field.QualifiedTypeName : field.TypeName;

    private IEnumerable<Element> Ordered(IEnumerable<Element> elements) => IsNormal ? Element.Sorted(elements) : elements;

    private void Open(string keyword, string name) => _out.Add(keyword).Add(name).Add(" {").Level++;

    private void Close()
    {
        _out.Level--;
        _out.End("}");
    }

    // Ends the line of the opening brace, or else adds an empty line, which is indented like the enclosing block.
    private void Section(int count)
    {
        if (count > 0)
        {
            int level = _out.Level;
            _out.Level = Math.Max(0, level - 1);
            _out.End();
            _out.Level = level;
        }
    }
}
