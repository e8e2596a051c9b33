using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Compat.Client.Producing;
using Compat.Wire.Records;

namespace Compat.Testing.Records.Typed;

/// <summary>Calls Confluent's serializers. It finds their interfaces by name, because the package must not depend on Confluent.Kafka.</summary>
[RequiresUnreferencedCode(KafkaTopic.UsesReflection)]
[RequiresDynamicCode(KafkaTopic.UsesReflection)]
internal static class ConfluentFormat<T>
{
    private delegate T Deserialize<TContext>(ReadOnlySpan<byte> data, bool isNull, TContext context);

    private delegate T DeserializeBytes(byte[] data, object context);

    /// <exception cref="ArgumentException">An object has no use.</exception>
    public static ValueFormat<T> Create(string topic, object serializer, object? deserializer)
    {
        ValueWriter<T>? write = FindWriter(topic, serializer);
        ValueReader<T>? read = FindReader(topic, deserializer ?? serializer);
        if (write is null && (deserializer is not null || read is null))
        {
            throw Refuse(serializer, deserializer is null ? "serializer or deserializer" : "serializer", nameof(serializer));
        }

        if (read is null && deserializer is not null)
        {
            throw Refuse(deserializer, "deserializer", nameof(deserializer));
        }

        // A registry's serializer would register its schema. Confluent's are asynchronous, or wrapped by its own adapter.
        bool mayRegister = FindMethod(serializer, "IAsyncSerializer", "SerializeAsync") is not null
            || serializer.GetType().Namespace == "Confluent.Kafka.SyncOverAsync";
        return new ValueFormat<T>(read, write) { Echo = mayRegister ? null : write };
    }

    private static ArgumentException Refuse(object given, string role, string parameter) => new(
        $"{TypeNames.Of(given.GetType())} is no {role} of Confluent.Kafka for {ValueFormat<T>.TypeName}. "
            + "Pass a serializer and then a deserializer for exactly this type, or only one of them, or JsonSerializerOptions, or two functions.",
        parameter);

    private static ValueWriter<T>? FindWriter(string topic, object serializer)
    {
        if ((FindMethod(serializer, "IAsyncSerializer", "SerializeAsync") ?? FindMethod(serializer, "ISerializer", "Serialize")) is not { } method)
        {
            return null;
        }

        return async (value, headers) =>
        {
            var context = new Context(method, topic, headers);
            object? result = Invoke(method, serializer, value, context.Value);
            byte[]? bytes = result is Task<byte[]?> pending ? await pending : (byte[]?)result;
            headers.Clear();
            headers.AddRange(context.ReadHeaders());
            return bytes;
        };
    }

    private static ValueReader<T>? FindReader(string topic, object deserializer)
    {
        if (FindMethod(deserializer, "IAsyncDeserializer", "DeserializeAsync") is { } asynchronous)
        {
            return (bytes, headers) =>
                (Task<T>)Invoke(asynchronous, deserializer, new ReadOnlyMemory<byte>(bytes), false, new Context(asynchronous, topic, headers).Value)!;
        }

        if (FindMethod(deserializer, "IDeserializer", "Deserialize") is not { } method)
        {
            return null;
        }

        // Reflection cannot pass a span, so this method is called through a delegate.
        Func<MethodInfo, object, DeserializeBytes> bind = Bind<object>;
        var read = (DeserializeBytes)Invoke(bind.Method.GetGenericMethodDefinition().MakeGenericMethod(ContextOf(method)), null, method, deserializer)!;
        return (bytes, headers) => Task.FromResult(read(bytes, new Context(method, topic, headers).Value));
    }

    private static DeserializeBytes Bind<TContext>(MethodInfo method, object deserializer)
    {
        Deserialize<TContext> deserialize = method.CreateDelegate<Deserialize<TContext>>(deserializer);
        return (data, context) => deserialize(data, isNull: false, (TContext)context);
    }

    private static MethodInfo? FindMethod(object target, string interfaceName, string method) => target.GetType().GetInterfaces()
        .FirstOrDefault(each => each.Namespace == "Confluent.Kafka" && each.Name == $"{interfaceName}`1" && each.GenericTypeArguments[0] == typeof(T))
        ?.GetMethod(method);

    private static Type ContextOf(MethodInfo method) => method.GetParameters()[^1].ParameterType;

    private static object? Invoke(MethodInfo method, object? target, params object?[] arguments) =>
        method.Invoke(target, BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null);

    /// <summary>Confluent's <c>SerializationContext</c> for the value of one record.</summary>
    [RequiresUnreferencedCode(KafkaTopic.UsesReflection)]
    [RequiresDynamicCode(KafkaTopic.UsesReflection)]
    private sealed class Context
    {
        private readonly IEnumerable _headers;

        public Context(MethodInfo method, string topic, IEnumerable<RecordHeader> headers)
        {
            Type context = ContextOf(method);
            Type headerList = context.GetProperty("Headers")!.PropertyType;
            _headers = (IEnumerable)Activator.CreateInstance(headerList)!;
            MethodInfo add = headerList.GetMethod("Add", [typeof(string), typeof(byte[])])!;
            foreach (RecordHeader header in headers)
            {
                Invoke(add, _headers, header.Key, header.Value?.ToArray());
            }

            object component = Enum.Parse(context.GetProperty("Component")!.PropertyType, "Value");
            Value = Activator.CreateInstance(context, component, topic, _headers)!;
        }

        public object Value { get; }

        public IEnumerable<RecordHeader> ReadHeaders()
        {
            Type type = _headers.GetType().Assembly.GetType("Confluent.Kafka.IHeader", throwOnError: true)!;
            foreach (object header in _headers)
            {
                string key = (string)type.GetProperty("Key")!.GetValue(header)!;
                byte[]? value = (byte[]?)Invoke(type.GetMethod("GetValueBytes")!, header);
                yield return new RecordHeader(key, ProducerRecord.BytesOf(value));
            }
        }
    }
}
