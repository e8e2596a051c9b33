using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Compat.Testing.Records.Typed;

/// <summary>Writes JSON as the application does, and reads every stored member, also those that the application would skip.</summary>
[RequiresUnreferencedCode(KafkaTopic.UsesReflection)]
[RequiresDynamicCode(KafkaTopic.UsesReflection)]
internal sealed class JsonFormat<T>
{
    // The serializer inspects the types again for each new resolver, and a test may create a view for each assertion.
    private static readonly ConditionalWeakTable<JsonSerializerOptions, ValueFormat<T>> Known = [];

    private readonly JsonSerializerOptions _strict;
    private readonly JsonSerializerOptions _filling;
    private readonly JsonSerializerOptions _echoing;

    private JsonFormat(JsonSerializerOptions options)
    {
        _strict = new JsonSerializerOptions(options) { UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow };

        // A generated context lacks the types of the added members.
        IJsonTypeInfoResolver resolver = JsonTypeInfoResolver.Combine(options.TypeInfoResolver, new DefaultJsonTypeInfoResolver());
        var further = new FurtherMembers(new JsonSerializerOptions(options) { TypeInfoResolver = resolver });
        _filling = new JsonSerializerOptions(_strict)
        {
            TypeInfoResolver = resolver.WithAddedModifier(ReadOnlyMembers.Fill).WithAddedModifier(further.AllowDiscriminator),
        };
        _echoing = new JsonSerializerOptions(_strict) { TypeInfoResolver = resolver.WithAddedModifier(further.MarkPartial) };
    }

    public static ValueFormat<T> Of(JsonSerializerOptions options) => options.IsReadOnly ? Known.GetValue(options, Create) : Create(options);

    private static ValueFormat<T> Create(JsonSerializerOptions options)
    {
        var format = new JsonFormat<T>(options);
        return ValueFormat<T>.OfFunctions(format.Read, value => JsonSerializer.SerializeToUtf8Bytes(value, format._strict)) with
        {
            Echo = (value, _) => Task.FromResult<byte[]?>(JsonSerializer.SerializeToUtf8Bytes(value, format._echoing)),
        };
    }

    private T Read(byte[] bytes)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(bytes, _filling)!;
        }
        catch (Exception) when (TryReadAsApplication(bytes, out T? value))
        {
            // A read-only member has a type that cannot be read. The round trip names it.
            return value!;
        }
    }

    private bool TryReadAsApplication(byte[] bytes, out T? value)
    {
        try
        {
            value = JsonSerializer.Deserialize<T>(bytes, _strict);
            return true;
        }
        catch (Exception)
        {
            value = default;
            return false;
        }
    }
}
