using Compat.Wire.Generator.Model;

namespace Compat.Wire.Generator.Emission;

/// <summary>Emits the method that reads the fields of a class in every version.</summary>
internal sealed class ReadEmitter(CodeWriter code, StructContext context)
{
    public void Emit()
    {
        code.Open("internal void ReadFields(ref WireReader reader, short version)");
        if (context.NeedsFlexibleVariable)
        {
            code.Line($"bool flexible = version >= {context.Message.Flexible.Low};");
        }

        foreach (FieldSchema field in context.Fields)
        {
            string? condition = context.Condition(field.PlainVersions);
            if (condition != "false")
            {
                code.When(condition, () => ReadField(field, field.PlainVersions));
            }
        }

        if (context.HasFlexiblePart)
        {
            code.When(context.Flexible == "true" ? null : "flexible", ReadTags);
        }

        code.Close();
    }

    private void ReadTags()
    {
        if (!context.TaggedFields.Any())
        {
            code.Line("reader.SkipTaggedFields();");
            return;
        }

        code.Line("int tag = -1;");
        code.Open("for (uint tags = reader.ReadUnsignedVarint(); tags > 0; tags--)");
        code.Line("tag = reader.ReadTag(tag);");
        code.Line("int size = reader.ReadTaggedSize();");
        code.Line("int end = reader.Position + size;");
        code.Open("switch (tag)");
        VersionRange flexible = context.FlexibleVersions;
        foreach (FieldSchema field in context.TaggedFields)
        {
            string? condition = StructContext.Condition(field.TaggedVersions, flexible);
            code.Open($"case {field.Tag}{(condition is null ? "" : " when " + condition)}:");
            ReadField(field, field.TaggedVersions);
            code.Line("break;");
            code.Close();
        }

        code.Open("default:");
        code.Line("reader.Skip(size);");
        code.Line("break;");
        code.Close();
        code.Close();
        code.Line("reader.CheckTaggedEnd(end);");
        code.Close();
    }

    private void ReadField(FieldSchema field, VersionRange versions)
    {
        if (field.IsArray)
        {
            ReadArray(field, versions);
        }
        else if (field.Type == FieldType.Struct)
        {
            ReadStruct(field, versions);
        }
        else if (field.Type is FieldType.String or FieldType.Bytes or FieldType.Records)
        {
            code.Line($"{field.Name} = {NullableCall(field, versions, $"Read{field.Type}", $"ReadNullable{field.Type}", context.FlexibleOf(field))};");
        }
        else
        {
            string cast = field.EnumName is { } name ? $"({name})" : "";
            code.Line($"{field.Name} = {cast}reader.Read{field.Type.MethodName()}();");
        }
    }

    private void ReadStruct(FieldSchema field, VersionRange versions)
    {
        string? canBeNull = StructContext.Condition(field.Nullable, versions.And(context.Versions));
        bool isTagged = field.TaggedVersions == versions && field.Tag >= 0;
        string presence = isTagged ? "reader.ReadUnsignedVarint() != 0" : "reader.ReadStructPresence()";
        if (canBeNull != "false")
        {
            code.Open(canBeNull is null ? $"if ({presence})" : $"if (!({canBeNull}) || {presence})");
        }

        if (!field.Nullable.IsEmpty)
        {
            code.Line($"{field.Name} = new();");
        }

        code.Line($"{field.Name}.ReadFields(ref reader, version);");
        if (canBeNull != "false")
        {
            code.Close();
            code.Open("else");
            code.Line($"{field.Name} = null;");
            code.Close();
        }
    }

    private void ReadArray(FieldSchema field, VersionRange versions)
    {
        string arguments = $"{context.FlexibleOf(field)}, {SizeEstimate.WireSize(field, context)}, {SizeEstimate.HeapSize(field, context)}";
        string? canBeNull = StructContext.Condition(field.Nullable, versions.And(context.Versions));
        code.Open();
        code.Line($"int count = {NullableCall(field, versions, "ReadArrayCount", "ReadNullableArrayCount", arguments)};");
        if (canBeNull == "false")
        {
            code.Line($"List<{context.ElementType(field)}> list = {(field.Nullable.IsEmpty ? field.Name : "new()")};");
            ReadElements(field);
        }
        else
        {
            code.Open("if (count < 0)");
            code.Line($"{field.Name} = null;");
            code.Close();
            code.Open("else");
            code.Line($"List<{context.ElementType(field)}> list = new();");
            ReadElements(field);
            code.Line($"{field.Name} = list;");
            code.Close();
        }

        if (canBeNull == "false" && !field.Nullable.IsEmpty)
        {
            code.Line($"{field.Name} = list;");
        }

        code.Close();
    }

    private void ReadElements(FieldSchema field)
    {
        if (field.Type != FieldType.Struct)
        {
            string flexible = field.Type == FieldType.String ? $", {context.FlexibleOf(field)}" : "";
            code.Line($"reader.Read{field.Type.MethodName()}List(list, count{flexible});");
            return;
        }

        code.Line("list.Capacity = reader.InitialCapacity(count);");
        code.Open("for (int i = 0; i < count; i++)");
        code.Line($"{context.ElementType(field)} element = new();");
        code.Line("element.ReadFields(ref reader, version);");
        code.Line("list.Add(element);");
        code.Close();
    }

    private string NullableCall(FieldSchema field, VersionRange versions, string plain, string nullable, string arguments) =>
        StructContext.Condition(field.Nullable, versions.And(context.Versions)) switch
        {
            null => $"reader.{nullable}({arguments})",
            "false" => $"reader.{plain}({arguments})",
            { } condition => $"{condition} ? reader.{nullable}({arguments}) : reader.{plain}({arguments})",
        };
}
