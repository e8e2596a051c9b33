using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Compat.Web.Console.Api;

namespace Compat.Web.Tests.Console.Hosting;

/// <summary>Generates the page's TypeScript declarations from the serializer's own description of the records.</summary>
internal sealed class PageTypes
{
    public const string FileName = "json.d.ts";

    private const string ConsoleNamespace = "Compat.Web.Console.";
    private const string Header = "// Generated from the C# records. To update it, run PageTypesTests with UPDATE_PAGE_TYPES=1.\n";

    private readonly NullabilityInfoContext _nullability = new();
    private readonly Dictionary<(string Folder, Type Type), string> _declarations = [];

    /// <summary>The text of the file in each folder of the page. A context named <c>...PeerJson</c> is only for brokers.</summary>
    public static Dictionary<string, string> Generate()
    {
        var types = new PageTypes();
        foreach (Type type in typeof(ApiJson).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(JsonSerializerContext))))
        {
            if (FolderOf(type) is not { } folder || type.Name.EndsWith("PeerJson", StringComparison.Ordinal))
            {
                continue;
            }

            var context = (JsonSerializerContext)type.GetProperty(nameof(ApiJson.Default))!.GetValue(null)!;
            foreach (CustomAttributeData root in type.CustomAttributes.Where(each => each.AttributeType == typeof(JsonSerializableAttribute)))
            {
                types.Refer((Type)root.ConstructorArguments[0].Value!, null, context.Options, folder);
            }
        }

        return types._declarations
            .OrderBy(entry => entry.Key.Type.Name, StringComparer.Ordinal)
            .GroupBy(entry => entry.Key.Folder, entry => entry.Value)
            .ToDictionary(file => file.Key, file => string.Join('\n', file.Prepend(Header)));
    }

    private static string? FolderOf(Type type)
    {
        if (!type.FullName!.StartsWith(ConsoleNamespace, StringComparison.Ordinal))
        {
            return null;
        }

        return type.FullName[ConsoleNamespace.Length..].Split('.')[0] switch
        {
            "Api" or "Hosting" => "ui",
            "Settings" => "topics",
            "Problems" => "overview",
            var area => area.ToLowerInvariant(),
        };
    }

    private static string ScalarOf(Type type) => type.Name switch
    {
        nameof(String) => "string",
        nameof(Boolean) => "boolean",
        nameof(RequestNumber) => "number | string | null",
        nameof(JsonElement) => "unknown",
        _ when type.IsPrimitive => "number",
        _ => throw new NotSupportedException($"{type} has no TypeScript type. Add [TypeScript] to the property."),
    };

    private static string DeclareEnum(JsonTypeInfo info)
    {
        IEnumerable<string> values = Enum.GetValues(info.Type).Cast<object>().Select(value => JsonSerializer.Serialize(value, info));
        return $"export type {info.Type.Name} = {string.Join(" | ", values).Replace('"', '\'')};\n";
    }

    /// <summary>The type as it is written in a folder's file. Records and enums are declared at their first use.</summary>
    private string Refer(Type type, NullabilityInfo? nullability, JsonSerializerOptions options, string folder)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        JsonTypeInfo info = options.GetTypeInfo(type);
        if (info.Kind is JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary)
        {
            return ReferToCollection(info, nullability?.ElementType ?? nullability?.GenericTypeArguments.LastOrDefault(), folder);
        }

        if (info.Kind == JsonTypeInfoKind.None && !type.IsEnum)
        {
            return ScalarOf(type);
        }

        string home = FolderOf(type) ?? folder;
        if (_declarations.TryAdd((home, type), ""))
        {
            _declarations[(home, type)] = type.IsEnum ? DeclareEnum(info) : DeclareRecord(info, home);
        }

        string name = home == folder ? type.Name : $"import('../{home}/json.js').{type.Name}";
        IList<JsonDerivedType> derived = info.PolymorphismOptions?.DerivedTypes ?? [];
        return string.Join(" | ", derived.Select(each => Refer(each.DerivedType, null, options, folder)).Prepend(name));
    }

    private string ReferToCollection(JsonTypeInfo info, NullabilityInfo? items, string folder)
    {
        string item = Refer(info.ElementType!, items, info.Options, folder);
        if (items?.ReadState == NullabilityState.Nullable)
        {
            item += " | null";
        }

        if (info.Kind == JsonTypeInfoKind.Dictionary)
        {
            return $"Record<string, {item}>";
        }

        return item.Contains('|', StringComparison.Ordinal) ? $"({item})[]" : $"{item}[]";
    }

    private string DeclareRecord(JsonTypeInfo info, string folder)
    {
        var text = new StringBuilder($"export interface {info.Type.Name} {{\n");
        foreach (JsonPropertyInfo member in info.Properties.Where(member => member.Get is not null))
        {
            var property = (PropertyInfo)member.AttributeProvider!;
            NullabilityInfo nullability = _nullability.Create(property);
            bool isNullable = nullability.ReadState == NullabilityState.Nullable;
            JsonIgnoreCondition ignore = property.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition ?? info.Options.DefaultIgnoreCondition;
            bool isOmitted = ignore == JsonIgnoreCondition.WhenWritingDefault || (isNullable && ignore == JsonIgnoreCondition.WhenWritingNull);
            bool hasEmptyValue = isNullable || member.PropertyType == typeof(RequestNumber) || member.PropertyType == typeof(JsonElement);
            bool isOptional = isOmitted || (hasEmptyValue && info.Type.Name.EndsWith("Request", StringComparison.Ordinal));
            string type = property.GetCustomAttribute<TypeScriptAttribute>()?.Type
                ?? Refer(member.PropertyType, nullability, info.Options, folder);

            text.Append("    ").Append(member.Name).Append(isOptional ? "?: " : ": ");
            text.Append(type).Append(isNullable && !isOmitted ? " | null;\n" : ";\n");
        }

        return text.Append("}\n").ToString();
    }
}
