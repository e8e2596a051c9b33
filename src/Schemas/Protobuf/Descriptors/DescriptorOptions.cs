using System.Globalization;
using Compat.Schemas.Protobuf.Binary;
using Compat.Schemas.Protobuf.Linking;
using Compat.Schemas.Protobuf.Model;
using Compat.Schemas.Protobuf.Printing;
using Compat.Schemas.Protobuf.Syntax;

namespace Compat.Schemas.Protobuf.Descriptors;

/// <summary>
/// Converts options between their text and a descriptor, by the declarations of the built-in files.
/// Like Confluent's registry, it keeps the options of the language and of <c>confluent/meta.proto</c>, and drops the others.
/// </summary>
internal static class DescriptorOptions
{
    /// <summary>Adds the options of a descriptor to their element.</summary>
    /// <param name="content">The encoded options.</param>
    /// <param name="typeName">Their message in <c>descriptor.proto</c>, such as FieldOptions.</param>
    /// <param name="owner">The element.</param>
    public static void Read(ProtoCursor content, string typeName, Element owner)
    {
        if (content.IsAtEnd)
        {
            return;
        }

        foreach (var field in BuiltInFiles.Google(typeName).Fields)
        {
            if (IsKept(field))
            {
                foreach (var value in ReadValues(content, field))
                {
                    owner.Add(value);
                }
            }
        }

        if (Meta(typeName) is { } meta && ReadValues(content, meta) is [{ Items.Count: > 0 } option])
        {
            option.Name = meta.FullName;
            option.IsCustom = true;
            owner.Add(option);
        }
    }

    /// <summary>Writes an element's options as the field <paramref name="number"/>. It omits the field if no option remains.</summary>
    public static void Write(ProtoWriter output, int number, string typeName, Element owner, bool keepsFeatures)
    {
        int before = output.Length, start = output.Open(number);
        if (owner.Options.Count > 0)
        {
            var options = new List<ProtoOption>();
            foreach (var option in owner.Options)
            {
                // Confluent's registry reads a path only after a custom option.
                bool isReadable = option.IsCustom || option.Kind != OptionKind.Path;
                if (IsFeature(option) ? keepsFeatures : isReadable)
                {
                    options.Add(option.Named(option.IsCustom ? $"({option.Name.TrimStart('.')})" : option.Name).WithoutPath());
                }
            }

            WriteMembers(output, BuiltInFiles.Google(typeName), options);
            if (Meta(typeName) is { } meta && options.FindAll(option => option.Name == $"({meta.FullName})") is { Count: > 0 } values)
            {
                WriteValue(output, meta, NormalOptions.Merge(values, meta));
            }
        }

        output.Close(start);
        output.Length = output.Length > start ? output.Length : before;
    }

    public static bool IsFeature(ProtoOption option) => option is { IsCustom: false, Name: "features" };

    private static bool IsKept(Field field) => field.Name
        is not ("uninterpreted_option" or "lazy" or "unverified_lazy" or "weak" or "message_set_wire_format" or "deprecated_legacy_json_field_conflicts");

    private static Field? Meta(string typeName) =>
        BuiltInFiles.FindFile("confluent/meta.proto")!.Extends.Find(extend => extend.Extended!.Name == typeName)?.Fields[0];

    // The built-in types that this reaches are not recursive, so they limit the depth.
    private static List<ProtoOption> ReadValues(ProtoCursor content, Field field)
    {
        var values = new List<ProtoOption>();
        while (content.Next())
        {
            if (content.Number == field.Number && content.Type == field.Kind.OnWire() && ReadValue(content, field) is { } value)
            {
                value.Name = field.Name;
                values.Add(value);
            }
        }

        return field.IsRepeated || values.Count < 2 ? values : [NormalOptions.Merge(values, field)];
    }

    private static ProtoOption? ReadValue(ProtoCursor value, Field field) => field.Type switch
    {
        Message type => ReadMembers(value.Content, type),
        EnumType type => type.Find(value.Int32) is { } constant ? new ProtoOption { Kind = OptionKind.Word, Text = constant.Name } : null,
        _ when field.Kind == FieldKind.String => value.Start == value.End && IsOmittedIfEmpty(field) ? null : new ProtoOption { Kind = OptionKind.String, Text = value.Text },
        _ when field.Kind == FieldKind.Bool => new ProtoOption { Kind = OptionKind.Word, Text = value.Bits != 0 ? "true" : "false" },
        _ => new ProtoOption { Kind = OptionKind.Number, Text = value.Int32.ToString(CultureInfo.InvariantCulture) },
    };

    private static ProtoOption ReadMembers(ProtoCursor content, Message type)
    {
        var members = new List<ProtoOption>();
        foreach (var field in type.Fields)
        {
            var values = ReadValues(content, field);
            if (values.Count > 0)
            {
                members.Add(field.IsRepeated ? new ProtoOption { Name = field.Name, Kind = OptionKind.List, Items = values } : values[0]);
            }
            else if (type.IsMapEntry)
            {
                members.Add(new ProtoOption { Name = field.Name, Kind = OptionKind.String });
            }
        }

        // Confluent's registry prints the value of these two parameters before the key.
        if (type.IsMapEntry && members[0].Text is "precision" or "scale")
        {
            members = [members[1], members[0]];
        }

        return new ProtoOption { Kind = OptionKind.Message, Items = members };
    }

    private static void WriteMembers(ProtoWriter output, Message type, IReadOnlyList<ProtoOption> members)
    {
        foreach (var field in type.Index.Fields)
        {
            var values = new List<ProtoOption>();
            foreach (var member in members)
            {
                if (member.Name == field.Name && IsKept(field))
                {
                    values.AddRange(member.Values);
                }
            }

            foreach (var value in field.IsRepeated || values.Count < 2 ? values : [NormalOptions.Merge(values, field)])
            {
                WriteValue(output, field, value);
            }
        }
    }

    // A value that does not fit its declaration is left out.
    private static void WriteValue(ProtoWriter output, Field field, ProtoOption value)
    {
        if (field.Type is Message type)
        {
            int before = output.Length, start = output.Open(field.Number);
            WriteMembers(output, type, value.Items);
            output.Close(start);
            output.Length = output.Length == start && field.Owner.File.IsProto3 ? before : output.Length;
        }
        else if (field.Kind == FieldKind.String)
        {
            output.Text(field.Number, value.Text == "" && IsOmittedIfEmpty(field) ? null : value.Text);
        }
        else if (field.Kind == FieldKind.Bool)
        {
            output.Integer(field.Number, value.IsTrue ? 1 : 0);
        }
        else if (field.Type is EnumType constants)
        {
            if (constants.Find(value.Text) is { } constant)
            {
                output.Integer(field.Number, constant.Number);
            }
        }
        else if (Literals.TryInteger(value.Text, out bool isNegative, out ulong magnitude))
        {
            output.Integer(field.Number, isNegative ? -(long)magnitude : (long)magnitude);
        }
    }

    private static bool IsOmittedIfEmpty(Field field) => field is { IsRepeated: false, Owner: Message { IsMapEntry: false, File.IsProto3: true } };
}
