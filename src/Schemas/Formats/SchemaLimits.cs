namespace Compat.Schemas.Formats;

/// <summary>The limits that all formats share. Past them, a <see cref="SchemaException"/> names the limit.</summary>
public static class SchemaLimits
{
    /// <summary>The nesting of a schema or a value, counted in JSON levels or Protobuf blocks. It protects the stack.</summary>
    public const int MaxDepth = 256;

    /// <summary>The incompatibilities that one comparison reports.</summary>
    public const int MaxIncompatibilities = 100;

    /// <summary>The JSON of one decoded value. A few bytes can describe billions of empty items.</summary>
    public const int MaxDecodedBytes = 64 << 20;
}
