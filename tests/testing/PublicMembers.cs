using System.Reflection;

namespace Compat.Tests;

/// <summary>What programs can use of a package, as text.</summary>
internal static class PublicMembers
{
    private const BindingFlags Declared = BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    /// <summary>One line for each base type, interface, constructor, method, accessor and field.</summary>
    public static IEnumerable<string> Of(Assembly assembly) => assembly.GetExportedTypes().SelectMany(type =>
        type.GetInterfaces().Where(_ => !type.IsEnum).Append(type.BaseType ?? typeof(object)).Select(parent => $"is {Name(parent)}")
            .Concat(type.GetMembers(Declared).OfType<MethodBase>().Select(Describe))
            .Concat(type.GetFields(Declared).Where(field => !field.IsSpecialName).Select(field => $"{field.Name} {(field.IsLiteral ? field.GetRawConstantValue() : Name(field.FieldType))}"))
            .Select(member => $"{type} {member}"));

    // Parameter names and optional parameters matter to callers too.
    private static string Describe(MethodBase method) =>
        $"{(method.IsStatic ? "static " : "")}{method.Name}"
        + $"({string.Join(", ", method.GetParameters().Select(each => $"{Name(each.ParameterType)} {each.Name}{(each.IsOptional ? "?" : "")}"))})"
        + (method is MethodInfo { ReturnType: var result } ? $" {Name(result)}" : "");

    private static string Name(Type type) => type.IsGenericType ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GetGenericArguments().Select(Name))}>" : type.Name;
}
