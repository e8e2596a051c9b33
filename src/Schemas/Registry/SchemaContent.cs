using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Compat.Wire;

namespace Compat.Schemas.Registry;

/// <summary>Everything that makes up a schema's identity. Versions with the same content in one context share an instance.</summary>
public sealed class SchemaContent
{
    private Uuid _guid;

    internal SchemaContent(string type, byte[] text, SchemaReference[] references, SchemaMetadata? metadata, RuleSet? ruleSet, byte[]? storedMd5 = null)
    {
        Type = type;
        Text = text;
        References = references;
        Metadata = metadata;
        RuleSet = ruleSet;
        StoredMd5 = storedMd5;
    }

    /// <summary>AVRO, JSON or PROTOBUF. Another registry may have stored further types.</summary>
    public string Type { get; }

    /// <summary>The schema as UTF-8.</summary>
    public byte[] Text { get; }

    /// <summary>The direct references.</summary>
    public SchemaReference[] References { get; }

    /// <summary>Null differs from empty metadata.</summary>
    public SchemaMetadata? Metadata { get; }

    /// <summary>The rules, if another registry stored some.</summary>
    public RuleSet? RuleSet { get; }

    /// <summary>The GUID as clients see it.</summary>
    public string GuidText
    {
        get
        {
            Span<byte> bytes = stackalloc byte[Uuid.Size];
            Guid.Write(bytes);
            return new Guid(bytes, bigEndian: true).ToString();
        }
    }

    /// <summary>Confluent's registry stores the GUID if it encrypts the metadata, because it cannot be computed then.</summary>
    internal byte[]? StoredMd5 { get; }

    /// <summary>Computed at the first use, which for stored content is under the store's lock.</summary>
    internal Uuid Guid => _guid == default ? _guid = ComputeGuid() : _guid;

    /// <summary>A hash that equivalent schemas share, or 0 until this one is parsed. It avoids parsing a subject's versions for each request.</summary>
    internal int Fingerprint { get; set; }

    /// <summary>Equal GUIDs are not enough: the GUID leaves out the type, and joins the parts without separators.</summary>
    internal bool IsSameAs(SchemaContent other) =>
        this == other || (Guid == other.Guid && Type == other.Type && Text.AsSpan().SequenceEqual(other.Text) && HasReferences(other.References)
            && SchemaMetadata.AreEqual(Metadata, other.Metadata) && RuleSet?.GuidInput == other.RuleSet?.GuidInput);

    internal bool HasReferences(SchemaReference[] references)
    {
        int same = 0;
        while (same < References.Length && same < references.Length && References[same] == references[same])
        {
            same++;
        }

        return same == References.Length && same == references.Length;
    }

    internal SchemaContent With(SchemaMetadata? metadata, RuleSet? ruleSet) =>
        metadata == Metadata && ruleSet == RuleSet ? this : new(Type, Text, References, metadata, ruleSet);

    internal SchemaContent With(byte[] text, SchemaReference[] references) =>
        text.AsSpan().SequenceEqual(Text) && HasReferences(references) ? this : new(Type, text, references, Metadata, RuleSet);

    private Uuid ComputeGuid()
    {
        if (StoredMd5 is not null)
        {
            return Uuid.Read(StoredMd5);
        }

        if (References.Length == 0 && Metadata is null && RuleSet is null)
        {
            return Md5.Hash(Text);
        }

        var input = new ArrayBufferWriter<byte>(Text.Length + 256);
        input.Write(Text);
        foreach (SchemaReference reference in References)
        {
            Encoding.UTF8.GetBytes(reference.Name + reference.Subject, input);
            BinaryPrimitives.WriteInt32BigEndian(input.GetSpan(4), reference.Version);
            input.Advance(4);
        }

        if (Metadata is not null)
        {
            input.Write("\u0001"u8);
            Metadata.WriteGuidInput(input);
        }

        if (RuleSet is not null)
        {
            Encoding.UTF8.GetBytes("\u0001" + RuleSet.GuidInput, input);
        }

        return Md5.Hash(input.WrittenSpan);
    }
}
