using Compat.Wire.Generator.Model;

namespace Compat.Wire.Generator.Emission;

/// <summary>Emits what tools need to print a stored record without reflection: its fields by name, and its class by its type.</summary>
internal static class FieldListEmitter
{
    public static bool IsStored(MessageSchema message) => message.Kind is MessageKind.Metadata or MessageKind.RecordKey or MessageKind.RecordValue or MessageKind.Data;

    public static void Emit(CodeWriter code, StructContext context)
    {
        if (!IsStored(context.Message))
        {
            return;
        }

        code.Summary("The fields of a version. A tagged field is left out while it has its default.");
        code.Open("public FieldList ListFields(short version)");
        code.Line("FieldList fields = new();");
        foreach (FieldSchema field in context.Fields.Where(field => context.Condition(field.Versions) != "false"))
        {
            string?[] parts = [context.Condition(field.Versions), field.Tag < 0 ? null : $"({Defaults.IsNotDefault(field)})"];
            string condition = string.Join(" && ", parts.Where(part => part is not null));
            code.When(condition.Length == 0 ? null : condition, () => code.Line($"fields.Add({CodeWriter.Quote(field.Name)}, {ValueOf(field)});"));
        }

        code.Line("return fields;");
        code.Close();
    }

    /// <summary>Emits the readers for the keys and values of a coordinator's page.</summary>
    public static void EmitReaders(CodeWriter code, PageSchema page)
    {
        if (!page.Messages.Any(message => message.Kind == MessageKind.RecordKey))
        {
            return;
        }

        code.Summary($"The keys and values of the page {page.Name} by their record type.");
        code.Open($"public static class {new string([.. page.Name.Where(char.IsLetter)])}RecordTypes");
        EmitReader(code, page, MessageKind.RecordKey, "Key");
        EmitReader(code, page, MessageKind.RecordValue, "Value");
        code.Close();
    }

    private static void EmitReader(CodeWriter code, PageSchema page, MessageKind kind, string part)
    {
        code.Summary($"Reads the {part.ToLowerInvariant()} of a record type in a version; null if the type is unknown.");
        code.Open($"public static IStoredRecord? Read{part}(short type, ref WireReader reader, short version) => type switch");
        foreach (MessageSchema message in page.Messages.Where(message => message.Kind == kind))
        {
            code.Line($"{message.Name}.RecordType => {message.Name}.Read(ref reader, version),");
        }

        code.Line("_ => null,");
        code.Close("};");
    }

    private static string ValueOf(FieldSchema field) => field.Type != FieldType.Struct ? field.Name
        : field.IsArray ? $"{field.Name}?.ConvertAll(element => element.ListFields(version))"
        : $"{field.Name}?.ListFields(version)";
}
