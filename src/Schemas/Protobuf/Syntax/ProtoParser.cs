using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf.Model;

namespace Compat.Schemas.Protobuf.Syntax;

/// <summary>Parses a <c>.proto</c> text. Type names stay as written.</summary>
internal sealed class ProtoParser
{
    private readonly ProtoFile _file = new();
    private readonly Scanner _in;

    private ProtoParser(Scanner scanner) => _in = scanner;

    public static ProtoFile Parse(string text, bool isStrict = true) => new ProtoParser(new Scanner(text, isStrict)).ReadFile();

    private ProtoFile ReadFile()
    {
        if (_in.Take("syntax"))
        {
            _in.Expect('=');
            _file.Syntax = _in.Quoted("proto2 or proto3");
            if (_file.Syntax is not ("proto2" or "proto3"))
            {
                throw _in.Error($"The syntax {Excerpt.Of(_file.Syntax)} is unknown. Use \"proto2\" or \"proto3\"");
            }

            _in.Expect(';');
        }

        while (!_in.IsAtEnd)
        {
            if (!(_in.Take(';') || _in.TakeOption(_file) || TakeDeclaration(_file) || TakePackage() || TakeImport() || TakeService()))
            {
                throw _in.Take("edition") ? _in.Error("Editions are not supported. Use syntax = \"proto2\" or syntax = \"proto3\"")
                    : _in.Take("syntax") ? _in.Error("The syntax statement must be the first in the file")
                    : _in.Expected("message, enum, import, package, option, extend or service");
            }
        }

        return _file;
    }

    private bool TakePackage()
    {
        if (!_in.Take("package"))
        {
            return false;
        }

        _file.Package = _file.Package != "" ? throw _in.Error("The file has a second package statement. Remove one")
            : _in.Next == '.' ? throw _in.Expected("a package name")
            : _in.DottedName("a package name", SchemaLimits.MaxDepth);
        _in.Expect(';');
        return true;
    }

    private bool TakeImport()
    {
        if (!_in.Take("import"))
        {
            return false;
        }

        // Confluent's registry does not store weak imports.
        var imports = _in.Take("public") ? _file.PublicImports : _in.Take("weak") ? null : _file.Imports;
        string name = _in.Quoted("a file name").Replace('\\', '/');
        imports?.Add(new Element { Name = name });
        _in.Expect(';');
        return true;
    }

    private bool TakeDeclaration(Container container)
    {
        if (_in.Take("message"))
        {
            container.Messages.Add(ReadMessage(_in.Name("a message name")));
        }
        else if (_in.Take("enum"))
        {
            container.Enums.Add(ReadEnum());
        }
        else if (_in.Take("extend"))
        {
            container.Extends.Add(ReadBlock(_in.DottedName("a message name"), isOneof: false));
        }
        else
        {
            return false;
        }

        return true;
    }

    private Message ReadMessage(string name)
    {
        var message = new Message { Name = name };
        for (_in.OpenBlock(); _in.HasStatement();)
        {
            if (_in.Take("oneof"))
            {
                message.Oneofs.Add(ReadBlock(_in.Name("a oneof name"), isOneof: true));
            }
            else if (_in.Take("reserved"))
            {
                message.Reserved.Add(ReadRanges(isReserved: true));
            }
            else if (_in.Take("extensions"))
            {
                message.ExtensionRanges.Add(ReadRanges(isReserved: false));
            }
            else if (!_in.TakeOption(message) && !TakeDeclaration(message))
            {
                message.Fields.Add(ReadField(null));
            }
        }

        return message;
    }

    private FieldBlock ReadBlock(string name, bool isOneof)
    {
        var block = new FieldBlock { Name = name };
        for (_in.OpenBlock(); _in.HasStatement();)
        {
            if (!isOneof || !_in.TakeOption(block))
            {
                block.Fields.Add(ReadField(isOneof ? block : null));
            }
        }

        return block;
    }

    private Field ReadField(FieldBlock? oneof)
    {
        var field = new Field { Oneof = oneof };
        field.Label = _in.Take("optional") ? Label.Optional : _in.Take("repeated") ? Label.Repeated : _in.Take("required") ? Label.Required : Label.None;
        string type = _in.DottedName("a field type");
        if (type == "map" && _in.Take('<'))
        {
            ReadMapType(field);
        }
        else
        {
            field.SetType(type);
        }

        string? problem = field.Label switch
        {
            Label.None when oneof == null && !field.IsWrittenAsMap && !_file.IsProto3 =>
                "A proto2 field needs the label optional, required or repeated. For proto3, make syntax = \"proto3\"; the first statement",
            Label.None => null,
            _ when field.IsWrittenAsMap => "A map cannot have a label. Remove it",
            _ when oneof != null => "A field in a oneof cannot have a label. Remove it",
            Label.Required when _file.IsProto3 => "A proto3 field cannot be required. Remove the label",
            _ => null,
        };
        field.Name = problem == null ? _in.Name("a field name") : throw _in.Error(problem);
        _in.Expect('=');
        field.Number = _in.Integer("a field number");
        _in.TakeOptionList(field);
        if (type == "group" && _in.Next == '{')
        {
            field.Kind = FieldKind.Group;
            field.Type = ReadMessage(field.Name);
            field.Name = field.Name.ToLowerInvariant();
        }
        else
        {
            _in.Expect(';');
        }

        return field;
    }

    private void ReadMapType(Field field)
    {
        Field key = new() { Name = "key", Number = 1 }, value = new() { Name = "value", Number = 2 };
        key.SetType(_in.DottedName("a key type"));
        if (!key.Kind.IsMapKey())
        {
            throw _in.Error($"The key of a map cannot be {Excerpt.Of(key.TypeName)}. Use a string, a bool or an integer type");
        }

        _in.Expect(',');
        value.SetType(_in.DottedName("a value type"));
        _in.Expect('>');
        field.IsWrittenAsMap = true;
        field.Kind = FieldKind.Message;
        field.Type = new Message { IsMapEntry = true, Fields = { key, value } };
    }

    private RangeList ReadRanges(bool isReserved)
    {
        var list = new RangeList();
        do
        {
            if (isReserved && _in.Next is '"' or '\'')
            {
                list.Ranges.Add(NumberRange.Of(_in.Quoted("a name")));
                continue;
            }

            int start = _in.Integer(isReserved ? "a quoted name or a number" : "a number");
            int max = start > Field.MaxNumber ? int.MaxValue : Field.MaxNumber;
            list.Ranges.Add(new NumberRange { Number = start, To = !_in.Take("to") ? null : _in.Take("max") ? max : _in.Integer("max or a number") });
        }
        while (_in.Take(','));
        if (!isReserved)
        {
            _in.TakeOptionList(list);
        }

        _in.Expect(';');
        return list;
    }

    private EnumType ReadEnum()
    {
        var type = new EnumType { Name = _in.Name("an enum name") };
        for (_in.OpenBlock(); _in.HasStatement();)
        {
            if (_in.Take("reserved", unlessBefore: '='))
            {
                type.Reserved.Add(ReadRanges(isReserved: true));
            }
            else if (!_in.TakeOption(type))
            {
                var value = new Element { Name = _in.Name("the name of an enum value") };
                _in.Expect('=');
                value.Number = _in.Integer("a number");
                _in.TakeOptionList(value);
                _in.Expect(';');
                type.Values.Add(value);
            }
        }

        return type;
    }

    private bool TakeService()
    {
        if (!_in.Take("service"))
        {
            return false;
        }

        var service = new Service { Name = _in.Name("a service name") };
        for (_in.OpenBlock(); _in.HasStatement();)
        {
            if (!_in.TakeOption(service))
            {
                service.Methods.Add(_in.Take("rpc") ? ReadMethod() : throw _in.Expected("rpc or option"));
            }
        }

        _file.Services.Add(service);
        return true;
    }

    private Method ReadMethod()
    {
        var method = new Method { Name = _in.Name("a method name") };
        ReadParameter(method.Request);
        ReadParameter(_in.Take("returns") ? method.Response : throw _in.Expected("returns"));
        if (_in.Next != '{')
        {
            _in.Expect(';');
            return method;
        }

        for (_in.OpenBlock(); _in.HasStatement();)
        {
            if (!_in.TakeOption(method))
            {
                throw _in.Expected("option or '}'");
            }
        }

        return method;
    }

    private void ReadParameter(Field parameter)
    {
        _in.Expect('(');
        parameter.Label = _in.Take("stream", unlessBefore: ')') ? Label.Repeated : Label.None;
        parameter.TypeName = _in.DottedName("a message name");
        _in.Expect(')');
    }
}
