using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using Compat.Testing.Records.Typed;

namespace Compat.Testing;

/// <summary>The views in the application's own types.</summary>
public sealed partial class KafkaTopic
{
    internal const string UsesReflection = "It uses reflection. Pass two functions instead.";

    /// <summary>A view whose values are JSON. A member that the type lacks fails the read, so that a wrong name cannot leave a default.</summary>
    /// <remarks>
    /// It also fills members without a public setter. A type for only a part of the value needs
    /// <c>[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Skip)]</c>.
    /// </remarks>
    /// <param name="options">The application's options, or <c>JsonSerializerOptions.Default</c> if it has none.</param>
    [RequiresUnreferencedCode(UsesReflection)]
    [RequiresDynamicCode(UsesReflection)]
    public KafkaTopic<T> Of<T>(JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        return new KafkaTopic<T>(_kafka, this, JsonFormat<T>.Of(options));
    }

#pragma warning disable RS0026 // The first parameter selects the overload, whichever optional ones a call omits.
    /// <summary>A view that uses Confluent's serializers, such as <c>AvroSerializer&lt;T&gt;</c> and <c>AvroDeserializer&lt;T&gt;</c>.</summary>
    /// <param name="serializer">
    /// An <c>ISerializer&lt;T&gt;</c> or <c>IAsyncSerializer&lt;T&gt;</c>. A view that only reads takes its deserializer here.
    /// </param>
    /// <param name="deserializer">An <c>IDeserializer&lt;T&gt;</c> or <c>IAsyncDeserializer&lt;T&gt;</c>, unless the first object is both.</param>
    /// <exception cref="ArgumentException">An object implements none of these interfaces for exactly this type.</exception>
    [RequiresUnreferencedCode(UsesReflection)]
    [RequiresDynamicCode(UsesReflection)]
    public KafkaTopic<T> Of<T>(object serializer, object? deserializer = null)
    {
        ArgumentNullException.ThrowIfNull(serializer);
        return new KafkaTopic<T>(_kafka, this, ConfluentFormat<T>.Create(Name, serializer, deserializer));
    }

    /// <summary>A view that uses two functions: <c>Of&lt;Order&gt;(Order.Parser.ParseFrom, order => order.ToByteArray())</c>.</summary>
    /// <param name="read">Reads a value; null if the test only sends.</param>
    /// <param name="write">Writes a value; null if the test only reads.</param>
    /// <exception cref="ArgumentException">Both are null.</exception>
    public KafkaTopic<T> Of<T>(Func<byte[], T>? read = null, Func<T, byte[]>? write = null)
    {
        if (read is null && write is null)
        {
            throw new ArgumentException("Pass the application's JsonSerializerOptions, its serializers, or functions that read and write a value. "
                + "For an application without options, pass JsonSerializerOptions.Default.");
        }

        return new KafkaTopic<T>(_kafka, this, ValueFormat<T>.OfFunctions(read, write));
    }
#pragma warning restore RS0026
}
