using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf.Binary;
using Compat.Schemas.Protobuf.Model;
using Compat.Schemas.Protobuf.Syntax;
using Compat.Wire.Protobuf;

namespace Compat.Schemas.Protobuf.Descriptors;

/// <summary>Reads a <c>FileDescriptorProto</c> into a file that can be printed. The field numbers are those of <c>descriptor.proto</c>.</summary>
internal sealed class DescriptorReader
{
    private readonly ProtoFile _file = new();

    public static ProtoFile Read(byte[] descriptor) => new DescriptorReader().ReadFile(new ProtoCursor(descriptor));

    // The last value of a singular field counts.
    private static bool Find(ProtoCursor fields, int number, WireType type, out ProtoCursor found)
    {
        found = default;
        while (fields.Next())
        {
            found = fields.Number == number && fields.Type == type ? fields : found;
        }

        return found.Number == number;
    }

    private static string? Text(ProtoCursor fields, int number) => Find(fields, number, WireType.Delimited, out var found) ? found.Text : null;

    private static int? Integer(ProtoCursor fields, int number) => Find(fields, number, WireType.Varint, out var found) ? found.Int32 : null;

    private static bool Next(ref ProtoCursor fields, int number)
    {
        while (fields.Next())
        {
            if (fields.Number == number && fields.Type == WireType.Delimited)
            {
                return true;
            }
        }

        return false;
    }

    // Names are printed without quotes, so other characters could change what the text declares.
    private static string Name(ProtoCursor fields, int number, bool isDotted = false)
    {
        string name = Text(fields, number) ?? "";
        foreach (string part in isDotted ? name[(name.StartsWith('.') ? 1 : 0)..].Split('.') : [name])
        {
            if (!Literals.IsName(part))
            {
                throw new SchemaException($"{Excerpt.Of(name)} is not a valid name.");
            }
        }

        return name;
    }

    private static void ReadOptions(ProtoCursor fields, int number, string typeName, Element owner)
    {
        while (Next(ref fields, number))
        {
            DescriptorOptions.Read(fields.Content, typeName, owner);
        }
    }

    private static void ReadRanges(ProtoCursor fields, int number, List<RangeList> lists, bool includesEnd, bool hasOptions = false)
    {
        while (Next(ref fields, number))
        {
            int first = Integer(fields.Content, 1) ?? 0, last = (Integer(fields.Content, 2) ?? 0) - (includesEnd ? 0 : 1);
            lists.Add(new RangeList { Ranges = { new NumberRange { Number = first, To = first == last ? null : last } } });
            if (hasOptions)
            {
                ReadOptions(fields.Content, 3, "ExtensionRangeOptions", lists[^1]);
            }
        }
    }

    private static void ReadReservedNames(ProtoCursor fields, int number, List<RangeList> lists)
    {
        while (Next(ref fields, number))
        {
            lists.Add(new RangeList { Ranges = { NumberRange.Of(fields.Text) } });
        }
    }

    private static EnumType ReadEnum(ProtoCursor fields)
    {
        var type = new EnumType { Name = Name(fields, 1) };
        for (var values = fields; Next(ref values, 2);)
        {
            type.Values.Add(new Element { Name = Name(values.Content, 1), Number = Integer(values.Content, 2) ?? 0 });
            ReadOptions(values.Content, 3, "EnumValueOptions", type.Values[^1]);
        }

        ReadOptions(fields, 3, "EnumOptions", type);
        ReadRanges(fields, 4, type.Reserved, includesEnd: true);
        ReadReservedNames(fields, 5, type.Reserved);
        return type;
    }

    private static Service ReadService(ProtoCursor fields)
    {
        var service = new Service { Name = Name(fields, 1) };
        for (var methods = fields; Next(ref methods, 2);)
        {
            var content = methods.Content;
            service.Methods.Add(new Method
            {
                Name = Name(content, 1),
                Request = { TypeName = Name(content, 2, isDotted: true), Label = Integer(content, 5) is null or 0 ? Label.None : Label.Repeated },
                Response = { TypeName = Name(content, 3, isDotted: true), Label = Integer(content, 6) is null or 0 ? Label.None : Label.Repeated },
            });
            ReadOptions(content, 4, "MethodOptions", service.Methods[^1]);
        }

        ReadOptions(fields, 3, "ServiceOptions", service);
        return service;
    }

    private ProtoFile ReadFile(ProtoCursor fields)
    {
        _file.Syntax = Text(fields, 12) is ("proto2" or "proto3") and var syntax ? syntax : null;
        _file.Package = Text(fields, 2) is null or "" ? "" : Name(fields, 2, isDotted: true);
        ReadImports(fields);
        ReadMembers(fields, _file, messages: 4, enums: 5, extensions: 7, depth: 0);
        for (var services = fields; Next(ref services, 6);)
        {
            _file.Services.Add(ReadService(services.Content));
        }

        ReadOptions(fields, 8, "FileOptions", _file);

        // Many short words are valid base64, and some of them decode to unknown fields.
        return _file is { Package: "", Syntax: null, Messages: [], Enums: [], Imports: [], PublicImports: [] } && Text(fields, 1) == null
            ? throw new SchemaException("It declares nothing.") : _file;
    }

    private void ReadImports(ProtoCursor fields)
    {
        HashSet<int> isPublic = [], isWeak = [];
        for (var indexes = fields; indexes.Next();)
        {
            if (indexes.Number is 10 or 11)
            {
                var set = indexes.Number == 10 ? isPublic : isWeak;
                for (var packed = indexes.Content; !packed.IsAtEnd;)
                {
                    set.Add((int)packed.ReadNumber(WireType.Varint));
                }

                if (indexes.Type == WireType.Varint)
                {
                    set.Add(indexes.Int32);
                }
            }
        }

        for (int index = 0; Next(ref fields, 3); index++)
        {
            (isPublic.Contains(index) ? _file.PublicImports : isWeak.Contains(index) ? null : _file.Imports)?.Add(new Element { Name = fields.Text });
        }
    }

    private void ReadMembers(ProtoCursor fields, Container container, int messages, int enums, int extensions, int depth)
    {
        for (var each = fields; Next(ref each, messages);)
        {
            container.Messages.Add(depth < SchemaLimits.MaxDepth ? ReadMessage(each.Content, depth + 1)
                : throw new SchemaException($"Its messages are nested deeper than the limit of {SchemaLimits.MaxDepth} levels."));
        }

        for (var each = fields; Next(ref each, enums);)
        {
            container.Enums.Add(ReadEnum(each.Content));
        }

        var blocks = new Dictionary<string, Element>();
        for (var each = fields; Next(ref each, extensions);)
        {
            var block = new FieldBlock { Name = Name(each.Content, 2, isDotted: true) };
            if (blocks.TryAdd(block.Name, block))
            {
                container.Extends.Add(block);
            }

            ((FieldBlock)blocks[block.Name]).Fields.Add(ReadField(each.Content));
        }
    }

    private Message ReadMessage(ProtoCursor fields, int depth)
    {
        var message = new Message { Name = Name(fields, 1) };
        for (var each = fields; Next(ref each, 8);)
        {
            message.Oneofs.Add(new FieldBlock { Name = Name(each.Content, 1) });
            ReadOptions(each.Content, 2, "OneofOptions", message.Oneofs[^1]);
        }

        for (var each = fields; Next(ref each, 2);)
        {
            var field = ReadField(each.Content);
            if (Integer(each.Content, 9) is { } oneof && Integer(each.Content, 17) is null or 0)
            {
                field.Label = Label.None;
                field.Oneof = (uint)oneof < message.Oneofs.Count ? message.Oneofs[oneof]
                    : throw new SchemaException($"The field {Excerpt.Of(field.Name)} is in a oneof that its message does not declare.");
            }

            (field.Oneof?.Fields ?? message.Fields).Add(field);
        }

        message.Oneofs.RemoveAll(static oneof => oneof.Fields.Count == 0);
        ReadMembers(fields, message, messages: 3, enums: 4, extensions: 6, depth);
        ReadRanges(fields, 5, message.ExtensionRanges, includesEnd: false, hasOptions: true);
        ReadOptions(fields, 7, "MessageOptions", message);
        ReadRanges(fields, 9, message.Reserved, includesEnd: false);
        ReadReservedNames(fields, 10, message.Reserved);
        return message;
    }

    private Field ReadField(ProtoCursor fields)
    {
        var field = new Field { Name = Name(fields, 1), Number = Integer(fields, 3) ?? 0, DeclaredJsonName = Text(fields, 10) };
        field.SetType(Text(fields, 6) is not (null or "") ? Name(fields, 6, isDotted: true)
            : ((FieldKind)Math.Clamp(Integer(fields, 5) ?? 0, 0, byte.MaxValue)).Keyword() ?? throw new SchemaException($"The field {Excerpt.Of(field.Name)} has no type."));
        field.Label = Integer(fields, 4) switch
        {
            _ when Integer(fields, 17) is not (null or 0) => Label.Optional,
            (int)Label.Repeated => Label.Repeated,
            _ when _file.IsProto3 => Label.None,
            (int)Label.Required => Label.Required,
            _ => Label.Optional,
        };
        if (!_file.IsProto3 && Text(fields, 7) is { } value)
        {
            field.Default = field.Kind == FieldKind.Bytes ? Literals.Unescape(value) : value;
        }

        ReadOptions(fields, 8, "FieldOptions", field);
        return field;
    }
}
