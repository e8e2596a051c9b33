using Compat.Wire.Generator.Model;

namespace Compat.Wire.Generator.Emission;

/// <summary>Emits the method that writes the fields of a class in every version.</summary>
internal sealed class WriteEmitter(CodeWriter code, StructContext context)
{
    public void Emit()
    {
        code.Open("internal void WriteFields(ref WireWriter writer, short version)");
        if (context.NeedsFlexibleVariable)
        {
            code.Line($"bool flexible = version >= {context.Message.Flexible.Low};");
        }

        foreach (FieldSchema field in context.Fields)
        {
            EmitField(field);
        }

        if (context.HasFlexiblePart)
        {
            code.When(context.Flexible == "true" ? null : "flexible", WriteTags);
        }

        code.Close();
    }

    private void EmitField(FieldSchema field)
    {
        string? present = context.Condition(field.PlainVersions);
        string? known = context.Condition(field.Versions);
        if (present != "false")
        {
            code.When(present, () => WriteField(field, field.PlainVersions));
        }

        // A version without the field may only drop its default value.
        if (known is not null && !field.IsIgnorable)
        {
            string changed = Defaults.IsNotDefault(field);
            string absent = known == "false" || known == present ? "" : Negate(known) + " && ";
            string keyword = known == present && present != "false" ? "else if" : "if";
            code.Open($"{keyword} ({(absent.Length > 0 ? absent + Parenthesized(changed) : changed)})");
            code.Line($"throw WireFields.NotInVersion(\"{context.ClassName}.{field.Name}\", version);");
            code.Close();
        }
    }

    private static string Negate(string condition) => condition switch
    {
        _ when condition.Contains("&&") => $"!({condition})",
        _ when condition.Contains(">=") => condition.Replace(">=", "<"),
        _ when condition.Contains("<=") => condition.Replace("<=", ">"),
        _ => condition.Replace("==", "!="),
    };

    private static string Parenthesized(string condition) => condition.Contains("||") ? $"({condition})" : condition;

    private void WriteTags()
    {
        List<FieldSchema> fields = [.. context.TaggedFields];
        if (fields.Count == 0)
        {
            code.Line("writer.WriteUnsignedVarint(0);");
            return;
        }

        code.Line("uint tags = 0;");
        foreach (FieldSchema field in fields)
        {
            code.When(TagCondition(field), () => code.Line("tags++;"));
        }

        code.Line("writer.WriteUnsignedVarint(tags);");
        foreach (FieldSchema field in fields)
        {
            code.When(TagCondition(field), () =>
            {
                code.Line($"int start = writer.BeginTaggedField({field.Tag});");
                WriteField(field, field.TaggedVersions);
                code.Line("writer.EndTaggedField(start);");
            });
        }
    }

    private string TagCondition(FieldSchema field)
    {
        VersionRange flexible = context.FlexibleVersions;
        string changed = Defaults.IsNotDefault(field);
        string? condition = StructContext.Condition(field.TaggedVersions, flexible);
        return condition is null ? changed : $"{condition} && {Parenthesized(changed)}";
    }

    private void WriteField(FieldSchema field, VersionRange versions)
    {
        string flexible = context.FlexibleOf(field);
        if (!field.IsArray && field.Type < FieldType.String)
        {
            string cast = field.EnumName is null ? "" : $"({field.Type.CSharpName()})";
            code.Line($"writer.Write{field.Type.MethodName()}({cast}{field.Name});");
            return;
        }

        string? canBeNull = StructContext.Condition(field.Nullable, versions.And(context.Versions));
        if (!field.IsArray && field.Type == FieldType.Records)
        {
            code.Line($"writer.Write{(canBeNull == "false" ? "" : "Nullable")}Records({field.Name}, {flexible});");
        }
        else if (field.Nullable.IsEmpty)
        {
            WriteValue(field, field.Name, flexible);
        }
        else
        {
            WriteNullable(field, versions, flexible, canBeNull);
        }
    }

    private void WriteNullable(FieldSchema field, VersionRange versions, string flexible, string? canBeNull)
    {
        if (canBeNull is not null)
        {
            string allowed = canBeNull == "false" ? "" : Negate(canBeNull) + " && ";
            code.When($"{allowed}{field.Name} is null", () => code.Line($"throw WireFields.NullInVersion(\"{context.ClassName}.{field.Name}\", version);"));
        }

        if (!field.IsArray && field.Type != FieldType.Struct)
        {
            code.Line($"writer.WriteNullable{field.Type}({field.Name}, {flexible});");
            return;
        }

        if (canBeNull == "false")
        {
            WriteValue(field, field.Name, flexible);
            return;
        }

        bool isTagged = field.Tag >= 0 && field.TaggedVersions == versions;
        code.Open($"if ({field.Name} is null)");
        code.Line(NullCall(field, isTagged, flexible));
        code.Close();
        code.Open("else");
        if (field.Type == FieldType.Struct && !field.IsArray)
        {
            string presence = isTagged ? "writer.WriteUnsignedVarint(1);" : "writer.WriteStructPresence(true);";
            code.When(canBeNull, () => code.Line(presence));
        }

        WriteValue(field, field.Name, flexible);
        code.Close();
    }

    private static string NullCall(FieldSchema field, bool isTagged, string flexible) => field switch
    {
        { IsArray: true } => $"writer.WriteArrayCount(-1, {flexible});",
        { Type: FieldType.Struct } when isTagged => "writer.WriteUnsignedVarint(0);",
        _ => "writer.WriteStructPresence(false);",
    };

    private void WriteValue(FieldSchema field, string value, string flexible)
    {
        if (!field.IsArray)
        {
            code.Line(field.Type == FieldType.Struct
                ? $"{value}.WriteFields(ref writer, version);"
                : $"writer.Write{field.Type}({value}, {flexible});");
        }
        else if (field.Type == FieldType.Struct)
        {
            code.Line($"writer.WriteArrayCount({value}.Count, {flexible});");
            code.Open($"foreach ({context.ElementType(field)} element in {value})");
            code.Line("element.WriteFields(ref writer, version);");
            code.Close();
        }
        else
        {
            code.Line($"writer.Write{field.Type.MethodName()}List({value}, {flexible});");
        }
    }
}
