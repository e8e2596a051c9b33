using System.Text;
using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf.Binary;
using Compat.Schemas.Protobuf.Linking;
using Compat.Schemas.Protobuf.Model;
using Compat.Schemas.Protobuf.Printing;
using Compat.Schemas.Protobuf.Syntax;

namespace Compat.Schemas.Protobuf.Descriptors;

/// <summary>Writes the <c>FileDescriptorProto</c> that Confluent's registry returns for <c>format=serialized</c>. The field numbers are those of <c>descriptor.proto</c>.</summary>
internal sealed class DescriptorWriter
{
    private readonly ProtoWriter _out = new();
    private readonly Dependencies _dependencies;

    private DescriptorWriter(FileSet files) => _dependencies = new Dependencies(files);

    public static ReadOnlySpan<byte> Write(FileSet files) => new DescriptorWriter(files).WriteFile(files.Main);

    // Confluent's name. Unlike protoc's, it keeps a lower-case first letter unless the field's name has an underscore.
    private static string EntryName(string field)
    {
        if (!field.Contains('_'))
        {
            return field + "Entry";
        }

        var name = new StringBuilder();
        foreach (string word in field.Split('_', StringSplitOptions.RemoveEmptyEntries))
        {
            name.Append(char.ToUpperInvariant(word[0])).Append(word[1..].ToLowerInvariant());
        }

        return name.Append("Entry").ToString();
    }

    private ReadOnlySpan<byte> WriteFile(ProtoFile file)
    {
        _out.Text(1, "default");
        _out.Text(2, file.Package == "" ? null : file.Package);
        foreach (var dependency in _dependencies.Files)
        {
            _out.Text(3, dependency.Name);
        }

        WriteMessages(4, file);
        WriteEnums(5, file);
        foreach (var service in file.Services)
        {
            WriteService(service);
        }

        WriteExtensions(7, file);
        DescriptorOptions.Write(_out, 8, "FileOptions", file);
        for (int i = 0; i < _dependencies.Files.Count; i++)
        {
            if (_dependencies.IsPublic(_dependencies.Files[i]))
            {
                _out.Integer(10, i);
            }
        }

        _out.Text(12, file.Syntax);
        return _out.Written;
    }

    private void WriteMessages(int number, Container container)
    {
        foreach (var message in container.Messages)
        {
            WriteMessage(number, message);
        }

        foreach (var field in Linker.DeclaredFields(container))
        {
            if (field.IsWrittenAsMap)
            {
                int start = _out.Open(number);
                _out.Text(1, EntryName(field.Name));
                WriteField(2, field.MapEntry!.Key);
                WriteField(2, field.MapEntry.Value);
                _out.Bytes(7, [7 << 3, 1]); // map_entry = true
                _out.Close(start);
            }
            else if (field.Kind == FieldKind.Group && _dependencies.IsUsed(field.Type!))
            {
                WriteMessage(number, (Message)field.Type!);
            }
        }
    }

    private void WriteMessage(int number, Message message)
    {
        int start = _out.Open(number);
        _out.Text(1, message.Name);
        var oneofs = new List<Element>();
        foreach (var oneof in message.Oneofs)
        {
            foreach (var field in oneof.Fields)
            {
                WriteField(2, field, oneofs.Count);
            }

            // No runtime loads a oneof without fields.
            if (oneof.Fields.Exists(static field => field.Kind != FieldKind.Group))
            {
                oneofs.Add(oneof);
            }
        }

        foreach (var field in message.Fields)
        {
            bool needsOneof = field is { Label: Label.Optional, Kind: not FieldKind.Group } && message.File.IsProto3;
            WriteField(2, field, needsOneof ? oneofs.Count : -1);
            if (needsOneof)
            {
                oneofs.Add(new Element { Name = (message.Index.Find("_" + field.Name) == null ? "_" : "X_") + field.Name });
            }
        }

        WriteMessages(3, message);
        WriteEnums(4, message);
        WriteRanges(5, message.ExtensionRanges, includesEnd: false, hasOptions: true);
        WriteExtensions(6, message);
        DescriptorOptions.Write(_out, 7, "MessageOptions", message);
        foreach (var oneof in oneofs)
        {
            int oneofStart = _out.Open(8);
            _out.Text(1, oneof.Name);
            DescriptorOptions.Write(_out, 2, "OneofOptions", oneof, evenIfEmpty: true);
            _out.Close(oneofStart);
        }

        WriteRanges(9, message.Reserved, includesEnd: false);
        WriteReservedNames(10, message.Reserved);
        _out.Close(start);
    }

    private void WriteExtensions(int number, Container container)
    {
        foreach (var extend in container.Extends)
        {
            foreach (var field in extend.Fields)
            {
                WriteField(number, field, extended: extend.Name);
            }
        }
    }

    private void WriteField(int number, Field field, int oneof = -1, string? extended = null)
    {
        // Confluent's registry leaves groups out.
        if (field.Kind == FieldKind.Group)
        {
            return;
        }

        int start = Open(number);
        _out.Text(1, field.Name);
        _out.Text(2, extended);
        _out.Integer(3, field.Number);
        if ((field.IsRepeated ? Label.Repeated : oneof >= 0 ? Label.Optional : field.Label) is not Label.None and var label)
        {
            _out.Integer(4, (int)label);
        }

        if (!field.IsWrittenAsMap && field.Kind != FieldKind.Unknown)
        {
            _out.Integer(5, (int)field.Kind);
        }

        _out.Text(6, field.IsWrittenAsMap ? EntryName(field.Name) : field.Kind.Keyword() == null ? field.TypeName : null);
        _out.Text(7, field is { Kind: FieldKind.Bytes, Default: { } bytes } ? Literals.Escape(bytes, isBytes: true) : field.Default);
        DescriptorOptions.Write(_out, 8, "FieldOptions", field);
        if (oneof >= 0)
        {
            _out.Integer(9, oneof);
        }

        _out.Text(10, field.DeclaredJsonName);
        if (oneof >= 0 && field.Oneof == null)
        {
            _out.Integer(17, 1);
        }

        _out.Close(start);
    }

    private void WriteEnums(int number, Container container)
    {
        foreach (var type in container.Enums)
        {
            int start = _out.Open(number);
            _out.Text(1, type.Name);

            // Normalization sorts negative values first, but a runtime needs the zero of a proto3 enum there.
            var zero = type.File.IsProto3 ? type.Find(0) : null;
            foreach (var value in zero == null ? type.Values : [zero, .. type.Values.FindAll(value => value != zero)])
            {
                int valueStart = _out.Open(2);
                _out.Text(1, value.Name);
                _out.Integer(2, value.Number);
                DescriptorOptions.Write(_out, 3, "EnumValueOptions", value);
                _out.Close(valueStart);
            }

            DescriptorOptions.Write(_out, 3, "EnumOptions", type);
            WriteRanges(4, type.Reserved, includesEnd: true);
            WriteReservedNames(5, type.Reserved);
            _out.Close(start);
        }
    }

    private void WriteRanges(int number, List<RangeList> lists, bool includesEnd, bool hasOptions = false)
    {
        foreach (var list in lists)
        {
            var options = new ProtoWriter();
            if (hasOptions)
            {
                DescriptorOptions.Write(options, 3, "ExtensionRangeOptions", list, evenIfEmpty: true);
            }

            foreach (var range in list.Ranges.FindAll(static range => !range.IsName))
            {
                int start = Open(number);
                _out.Integer(1, range.Number);
                _out.Integer(2, Math.Min(int.MaxValue, range.Last + (includesEnd ? 0L : 1L)));
                _out.Raw(options.Written);
                _out.Close(start);
            }
        }
    }

    private void WriteReservedNames(int number, List<RangeList> lists)
    {
        foreach (var list in lists)
        {
            foreach (var range in list.Ranges)
            {
                _out.Text(number, range.IsName ? range.Name : null);
            }
        }
    }

    private void WriteService(Service service)
    {
        int start = _out.Open(6);
        _out.Text(1, service.Name);
        foreach (var method in service.Methods)
        {
            int methodStart = _out.Open(2);
            _out.Text(1, method.Name);
            _out.Text(2, method.Request.TypeName);
            _out.Text(3, method.Response.TypeName);
            DescriptorOptions.Write(_out, 4, "MethodOptions", method);
            _out.Integer(5, method.Request.IsRepeated ? 1 : 0);
            _out.Integer(6, method.Response.IsRepeated ? 1 : 0);
            _out.Close(methodStart);
        }

        DescriptorOptions.Write(_out, 3, "ServiceOptions", service);
        _out.Close(start);
    }

    // Each range repeats the options of its statement, and each extension the name of its block.
    private int Open(int number) => _out.Length <= IndentedText.MaxLength ? _out.Open(number)
        : throw new SchemaException($"The descriptor is larger than the limit of {IndentedText.MaxLength} bytes. Request the schema as text.");
}
