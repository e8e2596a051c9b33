using Compat.Wire.Records;

namespace Compat.Testing.Records.Typed;

/// <summary>Reads the value of a record that has one.</summary>
internal delegate Task<T> ValueReader<T>(byte[] value, IReadOnlyList<RecordHeader> headers);

/// <summary>Writes a value. It may change the record's headers.</summary>
internal delegate Task<byte[]?> ValueWriter<T>(T value, List<RecordHeader> headers);

/// <summary>How a typed view converts values. A direction that the test has not supplied is null.</summary>
internal sealed record ValueFormat<T>(ValueReader<T>? Read, ValueWriter<T>? Write)
{
    /// <summary>The type's name in messages.</summary>
    public static string TypeName => TypeNames.Of(typeof(T));

    /// <summary>The writer for the <see cref="RoundTrip"/>; null if there is none without side effects.</summary>
    public ValueWriter<T>? Echo { get; init; } = Write;

    public static ValueFormat<T> OfFunctions(Func<byte[], T>? read, Func<T, byte[]>? write) => new(
        read is null ? null : (bytes, _) => Task.FromResult(read(bytes)),
        write is null ? null : (value, _) => Task.FromResult<byte[]?>(write(value)));
}
