using System.Text;
using Compat.Operations.Records;
using Compat.Schemas.Formats;
using Compat.Schemas.Serdes;
using Compat.Wire.Records;

namespace Compat.Operations.Values;

/// <summary>Prepares the last result of a decoder for a <see cref="RecordLineWriter"/>.</summary>
public static class PayloadLines
{
    /// <summary>For a line that also has the stored bytes.</summary>
    public static DecodedPayload ForExport(this PayloadDecoder decoder, in Record record)
    {
        if (decoder.Kind == PayloadKind.Stored)
        {
            return default;
        }

        ReadOnlySpan<byte> json = decoder.Text;
        if (decoder.Kind == PayloadKind.Text)
        {
            json = Encoding.UTF8.GetBytes(new StringBuilder().AppendJsonString(Encoding.UTF8.GetString(json)).ToString());
        }

        bool isUnprefixed = decoder is { Kind: PayloadKind.Schema, Id: null };
        var payload = new DecodedPayload
        {
            Id = decoder.Id,
            Format = isUnprefixed ? PayloadFormat.Unprefixed : decoder.Format,
            Json = json,
            MessageName = decoder.MessageName,
            Suffix = decoder.Suffix.Span,
            Window = decoder.Window,
        };

        // Scripts read these lines, so without a chosen format the meaning is only an addition.
        if (decoder.Kind != PayloadKind.Schema && !decoder.Format.IsPlain())
        {
            return payload with { Json = default, Logical = json };
        }

        bool hasBothForms = decoder.Format == PayloadFormat.Auto && !isUnprefixed && decoder.HasLogicalValues;
        return hasBothForms ? payload with { Json = decoder.Underlying(record), Logical = json } : payload;
    }

    /// <summary>For a line in which the JSON replaces the stored bytes. It tries whether the JSON gives them back.</summary>
    public static DecodedPayload ForInline(this PayloadDecoder decoder, in Record record)
    {
        DecodedPayload payload = decoder.ForExport(record);
        if (payload.Json.IsEmpty)
        {
            return payload;
        }

        // As in an export, a guess only adds to the stored bytes.
        if (decoder is { Format: PayloadFormat.Auto, Id: null })
        {
            return payload with { Json = default, Logical = payload.Json };
        }

        // A writer would use the latest schema.
        if (decoder.HasEarlierSchema)
        {
            return payload with { IsLossy = true };
        }

        try
        {
            byte[]? again = decoder.Schema is { } schema ? Encode(schema, payload) : PlainFormats.Encode(decoder.Format, decoder.Text);
            return payload with { IsLossy = again is null || !decoder.BytesOf(record)[..^payload.Suffix.Length].SequenceEqual(again) };
        }
        catch (SchemaException)
        {
            return payload with { IsLossy = true };
        }
    }

    /// <summary>What a line's reader makes of a JSON string; null for other JSON.</summary>
    internal static byte[]? ContentOfString(ReadOnlySpan<byte> json) =>
        json is [(byte)'"', ..] ? Encoding.UTF8.GetBytes(SchemaJson.Parse(json).GetString()!) : null;

    private static byte[]? Encode(ParsedSchema schema, DecodedPayload payload)
    {
        if (payload.Json.SequenceEqual("null"u8))
        {
            return null;
        }

        byte[]? content = ContentOfString(payload.Json);
        ValueSyntax syntax = content is null ? ValueSyntax.Json : ValueSyntax.JsonOrString;
        ReadOnlySpan<byte> text = content is null ? payload.Json : content;
        ValueForm form = payload.Id is null ? payload.Format.Form() : ValueForm.Either;
        if (new PayloadEncoder().Encode(schema, text, payload.MessageName, syntax, form) is not { } bytes)
        {
            return null;
        }

        return payload.Id is { } id ? WireFormat.WithPrefix(id.Number, bytes.Span) : WireFormat.WithoutPrefix(schema.Type, bytes.Span);
    }
}
