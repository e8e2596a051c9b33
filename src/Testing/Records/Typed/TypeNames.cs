namespace Compat.Testing.Records.Typed;

/// <summary>Names types in messages.</summary>
internal static class TypeNames
{
    /// <summary>The name with its type arguments, such as <c>AvroSerializer&lt;Order&gt;</c>.</summary>
    public static string Of(Type type) =>
        type.IsGenericType ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GenericTypeArguments.Select(Of))}>" : type.Name;
}
