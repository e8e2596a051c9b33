using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Compat.Testing.Records.Typed;

/// <summary>The stored members that a JSON view accepts although its type lacks them: a discriminator, and the rest of a partial type.</summary>
/// <param name="application">The unchanged options, which tell how the application reads a type's ancestors.</param>
[RequiresUnreferencedCode(KafkaTopic.UsesReflection)]
[RequiresDynamicCode(KafkaTopic.UsesReflection)]
internal sealed class FurtherMembers(JsonSerializerOptions application)
{
    private readonly ConditionalWeakTable<object, Dictionary<string, JsonElement>> _unmapped = [];

    /// <summary>For reading. The type still refuses every other member that it lacks.</summary>
    public void AllowDiscriminator(JsonTypeInfo contract)
    {
        if (!IsStrictClass(contract))
        {
            return;
        }

        List<JsonTypeInfo> ancestors = FindAncestors(contract.Type);
        List<(string Name, string Value)> declared = FindDiscriminators(contract.Type, ancestors);
        bool hasConverter = ancestors.Exists(ancestor => ancestor.Kind == JsonTypeInfoKind.None);
        if (declared.Count == 0 && !hasConverter)
        {
            return;
        }

        JsonPropertyInfo rest = contract.CreateJsonPropertyInfo(typeof(Dictionary<string, JsonElement>), RoundTrip.PartialMark);
        rest.IsExtensionData = true;
        rest.Get = _unmapped.GetOrCreateValue;
        rest.Set = (_, _) => { };
        contract.Properties.Add(rest);
        contract.UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip;
        contract.OnDeserialized += Check;

        void Check(object value)
        {
            if (!_unmapped.TryGetValue(value, out Dictionary<string, JsonElement>? members))
            {
                return;
            }

            _unmapped.Remove(value);
            List<KeyValuePair<string, JsonElement>> unknown = [.. members.Where(member => !declared.Contains((member.Key, member.Value.ToString())))];

            // A converter does not tell which member it has used.
            bool maySelect = hasConverter && unknown is [{ Value.ValueKind: JsonValueKind.String or JsonValueKind.Number }];
            if (unknown.Count > 0 && !maySelect)
            {
                string described = string.Join(", ", unknown.Select(member => $"'{member.Key}': {member.Value.GetRawText()}"));
                throw new JsonException($"{TypeNames.Of(contract.Type)} has no member or discriminator for {KafkaRecord.Shorten(described)}.");
            }
        }
    }

    /// <summary>For the round trip. It adds <see cref="RoundTrip.PartialMark"/> to a type whose further members the read has already judged.</summary>
    public void MarkPartial(JsonTypeInfo contract)
    {
        bool isPartial = contract.UnmappedMemberHandling == JsonUnmappedMemberHandling.Skip
            || (IsStrictClass(contract) && FindDiscriminators(contract.Type, FindAncestors(contract.Type)).Count > 0);
        if (isPartial && contract.Kind == JsonTypeInfoKind.Object)
        {
            JsonPropertyInfo mark = contract.CreateJsonPropertyInfo(typeof(bool), RoundTrip.PartialMark);
            mark.Get = _ => true;
            mark.ShouldSerialize = (_, _) => true;
            contract.Properties.Add(mark);
        }
    }

    private static bool IsStrictClass(JsonTypeInfo contract) =>
        contract is { Kind: JsonTypeInfoKind.Object, Type.IsValueType: false, UnmappedMemberHandling: null }
        && !contract.Properties.Any(member => member.IsExtensionData);

    private static List<(string Name, string Value)> FindDiscriminators(Type type, List<JsonTypeInfo> ancestors) =>
    [
        .. from family in ancestors.Select(ancestor => ancestor.PolymorphismOptions).OfType<JsonPolymorphismOptions>()
           from derived in family.DerivedTypes
           where derived.DerivedType == type && derived.TypeDiscriminator is not null
           select (family.TypeDiscriminatorPropertyName, $"{derived.TypeDiscriminator}"),
    ];

    private List<JsonTypeInfo> FindAncestors(Type type)
    {
        List<Type> ancestors = [.. type.GetInterfaces()];
        for (Type? parent = type.BaseType; parent is not null && parent != typeof(object); parent = parent.BaseType)
        {
            ancestors.Add(parent);
        }

        return ancestors.ConvertAll(application.GetTypeInfo);
    }
}
