using Compat.Wire.Generator.Model;

namespace Compat.Wire.Generator.Emission;

/// <summary>Emits the method that tells whether an error is anywhere in a response.</summary>
internal static class HasErrorEmitter
{
    private const string ErrorCode = "ErrorCode";

    /// <summary>The method of the response itself.</summary>
    public static void Emit(CodeWriter code, MessageSchema response)
    {
        string expression = ExpressionOf(response, response.Fields);
        code.Line("/// <summary>True when the response or a part of it has the error.</summary>");
        code.Line($"public bool HasError(ErrorCode error) => {(expression.Length > 0 ? expression : "false")};");
        code.Line();
    }

    /// <summary>The method of a structure inside a response, if it has errors.</summary>
    public static void Emit(CodeWriter code, MessageSchema response, StructSchema declared)
    {
        if (response.Kind == MessageKind.Response && ExpressionOf(response, declared.Fields) is { Length: > 0 } expression)
        {
            code.Line($"internal bool HasError(ErrorCode error) => {expression};");
            code.Line();
        }
    }

    private static string ExpressionOf(MessageSchema response, IEnumerable<FieldSchema> fields) =>
        string.Join(" || ", fields.Select(field => TermOf(response, field)).Where(term => term.Length > 0));

    private static string TermOf(MessageSchema response, FieldSchema field)
    {
        if (field.EnumName == ErrorCode)
        {
            return field.IsArray ? $"{field.Name}.Contains(error)" : $"{field.Name} == error";
        }

        if (field.Type != FieldType.Struct || ExpressionOf(response, response.StructOf(field)!.Fields).Length == 0)
        {
            return "";
        }

        string name = Defaults.IsLazy(field) ? Defaults.BackingField(field) : field.Name;
        string call = field.IsArray ? "Exists(part => part.HasError(error))" : "HasError(error)";
        return Defaults.IsLazy(field) || !field.Nullable.IsEmpty ? $"{name}?.{call} == true" : $"{name}.{call}";
    }
}
