using System.Text;
using Compat.Schemas.Formats;
using Compat.Schemas.Parsing;

namespace Compat.Schemas.Registry.Decisions;

/// <summary>What a parser made of a schema. Several threads may use it.</summary>
internal sealed class ParseResult
{
    private byte[]? _normalized;

    public ParseResult(ResolvedSchema input)
    {
        if (SchemaParser.TypeNamed(input.Content.Type) is not { } type || input.Error is not null)
        {
            Error = input.Error ?? "The valid types are AVRO, JSON and PROTOBUF.";
            return;
        }

        SchemaSource source = input.ToSource();
        for (int attempt = 0; attempt < 2 && Schema is null; attempt++)
        {
            try
            {
                ParsedSchema schema = SchemaParser.Parse(type, source with { IsStrict = attempt == 0 });
                Text = Encoding.UTF8.GetBytes(schema.Text);
                Schema = schema;
            }
            catch (SchemaException invalid)
            {
                Error ??= invalid.Message;
            }
        }
    }

    /// <summary>Null if even the checks for imported schemas fail.</summary>
    public ParsedSchema? Schema { get; }

    /// <summary>Why the schema may not be registered as a new one, or null.</summary>
    public string? Error { get; }

    public byte[] Text { get; } = [];

    /// <summary>The normalized text, if <see cref="Normalize"/> has run.</summary>
    public byte[]? Normalized => Volatile.Read(ref _normalized);

    /// <summary>See <see cref="SchemaContent.Fingerprint"/>. Never 0.</summary>
    public int Fingerprint
    {
        get
        {
            var hash = new HashCode();
            hash.AddBytes(Normalize());
            return hash.ToHashCode() | 1;
        }
    }

    public byte[] Normalize()
    {
        if (Normalized is null)
        {
            Volatile.Write(ref _normalized, Encoding.UTF8.GetBytes(Schema?.NormalizedText ?? ""));
        }

        return _normalized!;
    }
}
