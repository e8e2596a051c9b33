using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf.Binary;
using Compat.Schemas.Protobuf.Linking;
using Compat.Schemas.Protobuf.Model;
using Compat.Schemas.Protobuf.Printing;
using Compat.Schemas.Protobuf.Syntax;

namespace Compat.Schemas.Protobuf.Descriptors;

/// <summary>
/// Writes the <c>FileDescriptorProto</c> of <c>format=serialized</c>. Types, labels and names are complete, as in the code that protoc
/// generates, because JavaScript's runtime infers none of them. The field numbers are those of <c>descriptor.proto</c>.
/// </summary>
internal sealed class DescriptorWriter
{
    private const int Edition2023 = 1000;

    private readonly ProtoWriter _out = new();
    private readonly ImpliedNames _names = new();
    private readonly Dependencies _dependencies;

    // A descriptor of an edition is stored as a text with features and without a syntax. Runtimes refuse features outside editions.
    private readonly bool _mayHaveFeatures;
    private bool _hasFeatures;

    private DescriptorWriter(FileSet files)
    {
        _dependencies = new Dependencies(files);
        _mayHaveFeatures = files.Main.Syntax == null;
    }

    /// <summary>The start of every result in base64: the file name <c>default</c>, which Confluent's registry uses too.</summary>
    public static ReadOnlySpan<byte> Base64Start => "CgdkZWZhdWx0"u8;

    public static ReadOnlySpan<byte> Write(FileSet files) => new DescriptorWriter(files).WriteFile(files.Main);

    private static string? DefaultOf(Field field)
    {
        if (field.Default is not { } text || field.Owner.File.IsProto3)
        {
            return null;
        }

        if (field.Kind == FieldKind.Bytes)
        {
            return Literals.Escape(text, isBytes: true);
        }

        // Runtimes expect decimal digits, and a text may have 0x1F or 017.
        if (field.Kind != FieldKind.String && Literals.TryInteger(text, out bool isNegative, out ulong magnitude))
        {
            return isNegative ? $"-{magnitude}" : $"{magnitude}";
        }

        return text;
    }

    private static bool IsProto3Optional(Field field) => field.Label == Label.Optional && field.Owner.File.IsProto3;

    private static Label LabelOf(Field field) => field switch
    {
        { IsRepeated: true } => Label.Repeated,
        { Label: Label.Required } => Label.Required,
        _ => Label.Optional,
    };

    private string? TypeNameOf(Field field)
    {
        if (field.IsWrittenAsMap)
        {
            string scope = field.Owner.FullName.Length == 0 ? "" : "." + field.Owner.FullName;
            return $"{scope}.{_names.EntryOf(field)}";
        }

        return field.Kind.Keyword() == null ? field.QualifiedTypeName : null;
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
        WriteOptions(_out, 8, "FileOptions", file);
        for (int i = 0; i < _dependencies.Files.Count; i++)
        {
            if (_dependencies.IsPublic(_dependencies.Files[i]))
            {
                _out.Integer(10, i);
            }
        }

        _out.Text(12, _hasFeatures ? "editions" : file.Syntax);
        if (_hasFeatures)
        {
            _out.Integer(14, Edition2023);
        }

        return _out.Written;
    }

    private void WriteMessages(int number, Container container)
    {
        foreach (var message in container.Messages)
        {
            WriteMessage(number, message);
        }

        // Implied messages come last, so that a record's message index means the same in the text and in the descriptor.
        foreach (var field in Linker.DeclaredFields(container))
        {
            if (field.IsWrittenAsMap)
            {
                int start = _out.Open(number);
                _out.Text(1, _names.EntryOf(field));
                WriteField(2, field.MapEntry!.Key);
                WriteField(2, field.MapEntry.Value);
                _out.Bytes(7, [7 << 3, 1]); // map_entry = true
                _out.Close(start);
            }
            else if (field.Kind == FieldKind.Group)
            {
                WriteMessage(number, (Message)field.Type!);
            }
        }
    }

    private void WriteMessage(int number, Message message)
    {
        int start = _out.Open(number);
        _out.Text(1, message.Name);

        // No runtime loads a oneof without fields. Those of optional fields must come last.
        List<FieldBlock> declared = message.Oneofs.FindAll(static oneof => oneof.Fields.Count > 0);
        List<Element> oneofs = [.. declared];
        foreach (var field in message.Fields)
        {
            bool needsOneof = IsProto3Optional(field);
            WriteField(2, field, needsOneof ? oneofs.Count : -1);
            if (needsOneof)
            {
                oneofs.Add(new Element { Name = _names.NewOneofFor(field) });
            }
        }

        for (int index = 0; index < declared.Count; index++)
        {
            foreach (var field in declared[index].Fields)
            {
                WriteField(2, field, index);
            }
        }

        WriteMessages(3, message);
        WriteEnums(4, message);
        WriteRanges(5, message.ExtensionRanges, includesEnd: false, hasOptions: true);
        WriteExtensions(6, message);
        WriteOptions(_out, 7, "MessageOptions", message);
        foreach (var oneof in oneofs)
        {
            int oneofStart = _out.Open(8);
            _out.Text(1, oneof.Name);
            WriteOptions(_out, 2, "OneofOptions", oneof);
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
                WriteField(number, field, extended: extend.Extended == null ? extend.Name : "." + extend.Extended.FullName);
            }
        }
    }

    private void WriteField(int number, Field field, int oneof = -1, string? extended = null)
    {
        int start = Open(number);
        _out.Text(1, field.Name);
        _out.Text(2, extended);
        _out.Integer(3, field.Number);
        _out.Integer(4, (int)LabelOf(field));
        if (field.Kind != FieldKind.Unknown)
        {
            _out.Integer(5, (int)field.Kind);
        }

        _out.Text(6, TypeNameOf(field));
        _out.Text(7, DefaultOf(field));
        WriteOptions(_out, 8, "FieldOptions", field);
        if (oneof >= 0)
        {
            _out.Integer(9, oneof);
        }

        _out.Text(10, field.DeclaredJsonName);
        if (IsProto3Optional(field))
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
                WriteOptions(_out, 3, "EnumValueOptions", value);
                _out.Close(valueStart);
            }

            WriteOptions(_out, 3, "EnumOptions", type);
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
                WriteOptions(options, 3, "ExtensionRangeOptions", list);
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
            int methodStart = Open(2);
            _out.Text(1, method.Name);
            _out.Text(2, method.Request.QualifiedTypeName);
            _out.Text(3, method.Response.QualifiedTypeName);
            WriteOptions(_out, 4, "MethodOptions", method);
            if (method.Request.IsRepeated)
            {
                _out.Integer(5, 1);
            }

            if (method.Response.IsRepeated)
            {
                _out.Integer(6, 1);
            }

            _out.Close(methodStart);
        }

        WriteOptions(_out, 3, "ServiceOptions", service);
        _out.Close(start);
    }

    private void WriteOptions(ProtoWriter output, int number, string typeName, Element owner)
    {
        _hasFeatures |= _mayHaveFeatures && owner.Options.Any(DescriptorOptions.IsFeature);
        DescriptorOptions.Write(output, number, typeName, owner, keepsFeatures: _mayHaveFeatures);
    }

    // Each range repeats the options of its statement, and each field or method the full names of its types.
    private int Open(int number) => _out.Length <= IndentedText.MaxLength ? _out.Open(number)
        : throw new SchemaException($"The descriptor is larger than the limit of {IndentedText.MaxLength} bytes. Request the schema as text.");
}
